/** The one test with real processes that a plain {@code make test} runs. */
package dev.ashlar.acceptance.smoke;

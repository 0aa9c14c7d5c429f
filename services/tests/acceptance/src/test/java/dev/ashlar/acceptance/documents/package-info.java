/** The pages under docs: links work, the named classes exist, and the list of settings matches the code. */
package dev.ashlar.acceptance.documents;

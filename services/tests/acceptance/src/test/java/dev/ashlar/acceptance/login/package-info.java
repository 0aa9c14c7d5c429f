/** Logins of pods and people at real processes. */
package dev.ashlar.acceptance.login;

/**
 * Parts of the audit log that stores and coordinators share: the identity of a request's sender, and the escaping of
 * user input in log lines.
 */
package dev.ashlar.access.audit;

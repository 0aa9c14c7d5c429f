/** Parts of the audit trail that stores and coordinators share: who sent a request, and log lines with users' text. */
package dev.ashlar.access.audit;

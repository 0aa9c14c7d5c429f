/**
 * The record of who did what at this store: {@link dev.ashlar.store.audit.AuditLog} for administrative calls and range
 * deletions, the optional {@link dev.ashlar.store.audit.ChangeAudit} for each changed key, and the optional
 * {@link dev.ashlar.store.audit.AccessLog} for every request. Both APIs call them. Nothing here
 * logs a value or the text of a token, and nothing here changes the outcome of a request.
 */
package dev.ashlar.store.audit;

/**
 * Overload protection: limits on concurrent requests ({@link dev.ashlar.access.load.Admission}, using
 * {@link dev.ashlar.common.admission.ConcurrencyLimit}) and on connections
 * ({@link dev.ashlar.access.load.ConnectionGuard}).
 */
package dev.ashlar.access.load;

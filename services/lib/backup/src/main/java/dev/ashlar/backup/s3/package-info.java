/** Backups in S3-compatible storage, by the AWS SDK. Its classes are loaded only when a bucket is opened. */
package dev.ashlar.backup.s3;

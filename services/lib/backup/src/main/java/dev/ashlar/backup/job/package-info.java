/** Commands of the Kubernetes Jobs, which run with the image of the store before its framework starts. */
package dev.ashlar.backup.job;

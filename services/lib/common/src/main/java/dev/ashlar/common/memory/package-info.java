/** Memory limit of the process, read once at the start to size the caches. This package allocates none. */
package dev.ashlar.common.memory;

/**
 * The memory limit of the container, and the {@link dev.ashlar.common.memory.Budget} from which all requests of a store
 * reserve memory before they allocate it. This package only counts: it allocates no buffers and knows no protocol.
 */
package dev.ashlar.common.memory;

/**
 * The safe stop of stores and coordinators: a process stops only when the others can do without it, and before its API
 * closes.
 */
package dev.ashlar.node.stop;

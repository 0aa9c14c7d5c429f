/**
 * Protobuf messages by their field numbers, for the command line. It needs a few fields of a few messages, and the generated
 * classes with their library belong to the store.
 */
package dev.ashlar.common.protobuf;

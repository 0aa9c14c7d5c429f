/**
 * Stores whose data directory is lost or damaged: each reports the problem, and no acknowledged write is lost (S5).
 * These cases also cover the errors that RocksDB's C++ side reports through Java classes which it looks up by name.
 */
package dev.ashlar.acceptance.disk;

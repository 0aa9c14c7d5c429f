package dev.ashlar.etcd.state;

import java.util.List;

import dev.ashlar.etcd.proto.Event;

/**
 * Changes from a revision on.
 *
 * @param events in their order, always all of a revision
 * @param to last revision of which all changes are included
 * @param compacted lowest revision that can be read; 0 when nothing was compacted
 */
public record Changes(List<Event> events, long to, long compacted) {}

/**
 * JSON records between stores, coordinators and clients: registration, heartbeat, shard map, orders, events and the
 * response of {@code GET /v1/cluster}. Field names are snake_case in JSON. Every reader ignores unknown fields, so that
 * two versions can run together.
 */
package dev.ashlar.common.cluster;

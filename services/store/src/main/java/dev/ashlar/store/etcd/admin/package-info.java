/**
 * Administration of keyspaces: their creation and limits, automatic compaction, restores, migrations and the audit log.
 */
package dev.ashlar.store.etcd.admin;

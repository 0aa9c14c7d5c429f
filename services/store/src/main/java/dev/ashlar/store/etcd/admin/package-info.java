/**
 * Administration of keyspaces: their creation and limits, automatic compaction, migrations and the audit log.
 */
package dev.ashlar.store.etcd.admin;

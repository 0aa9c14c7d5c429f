package dev.ashlar.etcd.access;

import dev.ashlar.mvcc.KeyRange;

/** What somebody may do. */
public interface Grants {
    /** Everything is permitted. */
    Grants ALL = new Grants() {
        @Override
        public boolean isAdmin() {
            return true;
        }

        @Override
        public boolean mayRead(KeyRange range) {
            return true;
        }

        @Override
        public boolean mayWrite(KeyRange range) {
            return true;
        }
    };

    /** Whether everything is permitted, also what concerns no keys. */
    boolean isAdmin();

    boolean mayRead(KeyRange range);

    boolean mayWrite(KeyRange range);

    /** Whether the caller may grant, renew and revoke leases. In etcd every user may. */
    default boolean mayHoldLeases() {
        return true;
    }
}

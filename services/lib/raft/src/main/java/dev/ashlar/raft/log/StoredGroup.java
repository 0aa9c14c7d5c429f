package dev.ashlar.raft.log;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import dev.ashlar.raft.Member;

/**
 * Content of the log for one group, as recovered at the start.
 *
 * @param term 0 if none was written
 * @param votedFor as written with {@link SharedLog#writeTerm}; empty for no vote
 * @param marks at most the last {@value SharedLog#MARKS_KEPT} snapshot marks, oldest first
 * @param firstIndex index of the first entry that was not released; all later entries that were not truncated are
 *     present
 * @param entries from {@code firstIndex}, without gaps
 */
public record StoredGroup(
        Member local,
        boolean voting,
        List<Member> initialVoters,
        List<Member> initialLearners,
        int term,
        String votedFor,
        List<SnapshotMark> marks,
        long firstIndex,
        List<StoredEntry> entries) {

    /** Updates the positions of moved entries; see {@link SharedLog#moveOldEntries}. */
    public StoredGroup withMoved(List<StoredEntry> moved) {
        List<StoredEntry> now = new ArrayList<>(entries);
        moved.forEach(entry -> now.set((int) (entry.index() - firstIndex), entry));
        return new StoredGroup(
                local,
                voting,
                initialVoters,
                initialLearners,
                term,
                votedFor,
                marks,
                firstIndex,
                Collections.unmodifiableList(now));
    }
}

package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A disk that remembers the previous content of all unsynced sectors, so that a power loss can revert any of them.
 * Syncs cost nothing here.
 */
class PowerCutDisk extends Disk {
    static final int SECTOR_BYTES = 512;

    private final Map<Path, TreeMap<Long, byte[]>> unsynced = new HashMap<>();
    private final boolean forgetful;
    private boolean off;
    private boolean offAtForce;
    volatile long usable = Long.MAX_VALUE;

    private volatile Thread asker = Thread.currentThread();

    PowerCutDisk() {
        this(false);
    }

    /** @param forgetful whether syncs are ignored: the planted bug */
    PowerCutDisk(boolean forgetful) {
        this.forgetful = forgetful;
    }

    /** Whether the thread that last asked for the free space waits for work. */
    boolean isSupplyIdle() {
        Thread.State state = asker.getState();
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    }

    @Override
    long usableBytes(Path dir) {
        asker = Thread.currentThread();
        return usable;
    }

    @Override
    synchronized void write(Path file, FileChannel channel, ByteBuffer bytes, long at) throws IOException {
        checkOn();
        TreeMap<Long, byte[]> before = unsynced.computeIfAbsent(file, path -> new TreeMap<>());
        long end = at + bytes.remaining();
        for (long sector = at / SECTOR_BYTES; sector * SECTOR_BYTES < end; sector++) {
            if (!before.containsKey(sector)) {
                ByteBuffer old = ByteBuffer.allocate(SECTOR_BYTES);
                channel.read(old, sector * SECTOR_BYTES);
                before.put(sector, old.array());
            }
        }
        super.write(file, channel, bytes, at);
    }

    @Override
    synchronized void force(Path file, FileChannel channel, boolean metadata) throws IOException {
        if (offAtForce && file.toString().endsWith(".wal")) {
            off = true;
        }
        checkOn();
        if (!forgetful || file.toString().endsWith(".tmp")) {
            unsynced.remove(file);
        }
    }

    @Override
    synchronized void forceDirectory(Path dir) throws IOException {
        checkOn();
    }

    /** Turns the power off after the next batch was written, before its sync. */
    synchronized void turnOffAtForce() {
        offAtForce = true;
    }

    /** From now on no write reaches the disk. */
    synchronized void turnOff() {
        off = true;
    }

    /** Reverts a random selection of the unsynced sectors, and turns the power on again. */
    synchronized void turnOn(Random random) throws IOException {
        for (Map.Entry<Path, TreeMap<Long, byte[]>> file : unsynced.entrySet()) {
            if (Files.exists(file.getKey())) {
                int odds = random.nextInt(4);
                try (FileChannel channel = FileChannel.open(file.getKey(), StandardOpenOption.WRITE)) {
                    for (Map.Entry<Long, byte[]> sector : file.getValue().entrySet()) {
                        if (random.nextInt(4) < odds) {
                            channel.write(ByteBuffer.wrap(sector.getValue()), sector.getKey() * SECTOR_BYTES);
                        }
                    }
                }
            }
        }
        unsynced.clear();
        off = false;
        offAtForce = false;
    }

    private void checkOn() throws IOException {
        if (off) {
            throw new IOException("the power is off");
        }
    }
}

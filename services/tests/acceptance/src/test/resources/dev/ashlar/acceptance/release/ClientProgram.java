import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.Scan;
import dev.ashlar.client.Txn;
import dev.ashlar.client.TxnResult;
import dev.ashlar.client.Watch;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.Written;
import dev.ashlar.client.error.PreconditionFailedException;

/** A user's program, which OldPrograms compiles against the client of the last release. Its argument is a key prefix. */
public final class ClientProgram {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    public static void main(String[] arguments) throws InterruptedException {
        String prefix = arguments[0];
        byte[] value = "two".getBytes(StandardCharsets.UTF_8);
        try (AshlarClient client = AshlarClient.builder()
                        .endpoints(System.getenv("ASHLAR_ENDPOINT"))
                        .token(System.getenv("ASHLAR_TOKEN"))
                        .timeout(MINUTE)
                        .build();
                Watch watch = client.watch(prefix)) {
            Written first = client.put(prefix + "a", "one");
            String read = client.get(prefix + "a").orElseThrow().text();
            System.out.println("created " + first.created() + ", read " + read);
            try {
                client.put(prefix + "a", value, WriteOptions.NONE.ifAbsent());
            } catch (PreconditionFailedException conflict) {
                boolean same = conflict.currentRevision().orElseThrow() == first.revision();
                System.out.println("conflict at the first revision " + same);
            }

            Txn txn = new Txn().ifAbsent(prefix + "b").put(prefix + "b", value).put(prefix + "c", value);
            TxnResult done = client.txn(txn);
            System.out.println("transaction " + done.succeeded() + " "
                    + done.steps().size() + ", then " + client.txn(txn).succeeded());
            System.out.println("keys "
                    + client.scan(Scan.prefix(prefix).pages(2))
                            .map(entry -> entry.key().substring(prefix.length()))
                            .toList());

            try (HeldLock lock =
                    client.lock(prefix + "lock", "me", MINUTE, Duration.ZERO).orElseThrow()) {
                String holder = client.lockHolder(lock.name()).orElseThrow().owner();
                boolean second = client.lock(lock.name(), MINUTE, Duration.ZERO).isPresent();
                Written fenced = client.put(
                        prefix + "a", value, WriteOptions.NONE.holding(lock).ttl(MINUTE));
                System.out.println("lock held by " + holder + ", second holder " + second + ", fenced write "
                        + (fenced.revision() > first.revision()));
            }

            List<String> changes = new ArrayList<>();
            while (changes.size() < 4) {
                changes.add(watch.poll(MINUTE).orElseThrow().key().substring(prefix.length()));
            }
            System.out.println("changes " + changes);
            System.out.println("deleted " + client.delete(prefix + "a").isPresent() + ", again "
                    + client.delete(prefix + "a").isPresent() + ", range "
                    + client.deletePrefix(prefix).deleted());
        }
    }
}

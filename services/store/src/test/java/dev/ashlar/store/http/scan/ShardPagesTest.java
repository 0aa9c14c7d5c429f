package dev.ashlar.store.http.scan;

import java.util.List;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.TableSource;
import dev.ashlar.store.kv.scan.ScanPage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ShardPagesTest {
    private static final ScanPage PAGE = new ScanPage(List.of(item("a", 5_000), item("b", 0)), true);

    /** The time of a shard stands still while it has no leader, so it may be hours behind. */
    @Test
    void itemsExpireByTheWallClockWhateverTheTimeOfTheirShard() {
        long beforeMs = System.currentTimeMillis();
        ScanPage page = ShardPages.byWallClock(PAGE, 2_000);

        assertThat(page.items().getFirst().expiresAtMs())
                .isBetween(beforeMs + 3_000, System.currentTimeMillis() + 3_000);
        assertThat(page.items().getLast().expiresAtMs()).isZero();
        assertThat(page.more()).isTrue();
    }

    /** A snapshot has such keys, and an export would make them permanent. */
    @Test
    void aKeyWhoseLeaseHasEndedExpiresAlsoWhenTheShardsTimeIsAhead() {
        ScanPage ended = new ScanPage(List.of(item("a", TableSource.ENDED_MS)), false);

        ScanPage page = ShardPages.byWallClock(ended, System.currentTimeMillis() + 1);

        assertThat(page.items().getFirst().expiresAtMs()).isPositive();
    }

    @Test
    void aPageWithoutTheTimeOfItsShardIsRefused() {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().set(HttpHeaders.CONTENT_TYPE, ShardPages.FRAMES);

        assertThatThrownBy(() -> ShardPages.decode(0, headers, KvFrames.page(PAGE)))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL));

        headers.set(Headers.SHARD_TIME_MS, "2000");
        ScanPage page = ShardPages.decode(0, headers, KvFrames.page(PAGE));
        assertThat(page.items().getFirst().expiresAtMs()).isPositive();
    }

    private static Item item(String key, long expiresAtMs) {
        return new Item(key, new byte[0], "", 1, 1, expiresAtMs);
    }
}

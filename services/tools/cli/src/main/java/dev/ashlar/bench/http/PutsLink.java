package dev.ashlar.bench.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.IntUnaryOperator;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Link;
import dev.ashlar.bench.load.Loop;
import dev.ashlar.bench.load.Outcome;

/**
 * An HTTP keep-alive connection with at most one request in flight. The request is either a single put or a batch of
 * puts from several benchmark clients.
 */
final class PutsLink extends Link {
    private final ItemStatuses items = new ItemStatuses(GatheringLane.PUTS_MAX);
    private final ResponseParser parser = new ResponseParser(items);
    private final GatheringLane lane;
    private final Requests single;
    private final AshlarBatchRequests batched;
    private final int member;
    private List<Client> puts = List.of();

    PutsLink(
            Loop loop,
            GatheringLane lane,
            Requests single,
            AshlarBatchRequests batched,
            int member,
            InetSocketAddress address)
            throws IOException {
        super(loop, address);
        this.lane = lane;
        this.single = single;
        this.batched = batched;
        this.member = member;
    }

    void send(List<Client> next) {
        puts = next;
        next.forEach(put -> put.link = this);
        if (next.size() == 1) {
            Client put = next.getFirst();
            single.encode(put, member, out(single.bytesMax(put)));
        } else {
            batched.encode(next, member, out(batched.bytesMax(next.size())));
        }
        flush();
    }

    @Override
    protected void received(byte[] bytes, int length) {
        try {
            int used = parser.feed(bytes, 0, length);
            if (parser.isDone()) {
                finish(used == length);
            }
        } catch (IllegalArgumentException e) {
            close(Outcome.PROTOCOL);
        }
    }

    private void finish(boolean noExtraBytes) {
        List<Client> finished = puts;
        if (finished.isEmpty() || !noExtraBytes) {
            close(Outcome.PROTOCOL);
            return;
        }
        int[] outcomes = new int[finished.size()];
        for (int i = 0; i < outcomes.length; i++) {
            outcomes[i] = outcome(finished, i);
        }
        boolean reuse = parser.keepAlive();
        puts = List.of();
        parser.reset();
        items.reset();
        if (reuse) {
            lane.idle(member, this);
        } else {
            close(Outcome.IO);
        }
        lane.completed(member, finished, i -> outcomes[i]);
    }

    private int outcome(List<Client> finished, int i) {
        int status = parser.status();
        if (finished.size() == 1) {
            return single.outcome(finished.getFirst(), status, parser.bodyBytes());
        }
        if (status != 200 && status != 207) {
            return status;
        }
        if (items.count() != finished.size()) {
            return Outcome.WRONG_ANSWER;
        }
        return items.status(i) < 300 ? Outcome.OK : items.status(i);
    }

    @Override
    protected void lost(int outcome) {
        List<Client> waiting = puts;
        puts = List.of();
        if (!waiting.isEmpty()) {
            IntUnaryOperator same = i -> outcome;
            lane.completed(member, waiting, same);
        }
    }
}

package dev.ashlar.backup.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Makes the SDK retry a request whose connection breaks in the body of the response. Its XML parser would throw an
 * {@code UncheckedIOException}, which is neither retried nor an {@code SdkException}.
 */
final class RetryableBodies implements ExecutionInterceptor {
    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        return context.responseBody().map(body -> new FilterInputStream(body) {
            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                try {
                    return in.read(into, offset, length);
                } catch (IOException broken) {
                    throw RetryableException.create(broken.getMessage(), broken);
                }
            }
        });
    }
}

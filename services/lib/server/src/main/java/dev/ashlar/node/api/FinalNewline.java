package dev.ashlar.node.api;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;
import jakarta.ws.rs.ext.WriterInterceptor;
import jakarta.ws.rs.ext.WriterInterceptorContext;

/** Appends a newline to the JSON responses of REST resources, since shell tools expect complete lines. */
@Provider
public class FinalNewline implements WriterInterceptor {
    @Override
    public void aroundWriteTo(WriterInterceptorContext response) throws IOException {
        if (response.getMediaType() != null && response.getMediaType().isCompatible(MediaType.APPLICATION_JSON_TYPE)) {
            // Wrap the stream to add the newline on close. Writing it after response.proceed() would be too late, since
            // Quarkus has closed the stream by then.
            response.setOutputStream(new Lines(response.getOutputStream()));
        }
        response.proceed();
    }

    /**
     * Output stream that appends a newline on close, unless the output is empty or already ends with one, as a response
     * relayed from another process does.
     */
    private static final class Lines extends FilterOutputStream {
        private boolean isInLine;

        Lines(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int b) throws IOException {
            out.write(b);
            isInLine = b != '\n';
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
            isInLine = length == 0 ? isInLine : bytes[from + length - 1] != '\n';
        }

        @Override
        public void close() throws IOException {
            if (isInLine) {
                write('\n');
            }
            out.close();
        }
    }
}

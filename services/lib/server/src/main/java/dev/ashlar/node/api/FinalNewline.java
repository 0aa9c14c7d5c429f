package dev.ashlar.node.api;

import java.io.IOException;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;
import jakarta.ws.rs.ext.WriterInterceptor;
import jakarta.ws.rs.ext.WriterInterceptorContext;

/** Line break behind the JSON that the framework writes, so that the prompt of a shell comes on a line of its own. */
@Provider
public class FinalNewline implements WriterInterceptor {
    @Override
    public void aroundWriteTo(WriterInterceptorContext answer) throws IOException {
        answer.proceed();
        if (answer.getMediaType() != null && answer.getMediaType().isCompatible(MediaType.APPLICATION_JSON_TYPE)) {
            answer.getOutputStream().write('\n');
        }
    }
}

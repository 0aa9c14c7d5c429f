package dev.ashlar.store.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.quarkus.smallrye.openapi.OpenApiFilter;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.eclipse.microprofile.openapi.models.responses.APIResponses;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.call.HttpCall.InKeyspace;
import dev.ashlar.access.filter.KeyspacePath;

/**
 * Completes the OpenAPI document during the build: adds the common error responses to every operation, and gives the
 * endpoints for keys a second path below {@code /v1/keyspaces/{name}}.
 */
@OpenApiFilter(stages = OpenApiFilter.RunStage.BUILD)
public class ApiDocument implements OASFilter {
    private static final Map<String, String> OF_EVERY_CALL = Map.of(
            "400", "invalid",
            "401", "unauthenticated",
            "403", "forbidden",
            "405", "notAllowed",
            "429", "later",
            "500", "internal");

    private static final Map<String, String> OF_A_KEYSPACE = Map.of("409", "conflict");

    /** The index of {@code lease} among a put's parameters. Generated clients take parameters by position. */
    private static final int LEASE_POSITION = 5;

    private static final List<String> FOR_KEYS = CallPath.all().stream()
            .filter(path -> path.inKeyspace() == InKeyspace.ALSO)
            .map(CallPath::template)
            .toList();

    @Override
    public Operation filterOperation(Operation operation) {
        return operation.responses(with(operation.getResponses(), OF_EVERY_CALL));
    }

    @Override
    public void filterOpenAPI(OpenAPI document) {
        for (String path : FOR_KEYS) {
            PathItem plain = document.getPaths().getPathItem(path);
            List<Parameter> parameters = new ArrayList<>();
            parameters.add(OASFactory.createParameter().ref(isNamed(path) ? "keyspaceOfLock" : "keyspace"));
            parameters.addAll(plain.getParameters() == null ? List.of() : plain.getParameters());
            PathItem named = OASFactory.createPathItem().parameters(parameters);
            plain.getOperations().forEach((method, operation) -> named.setOperation(method, inKeyspace(operation)));
            document.getPaths().addPathItem(inKeyspace(path), named);
        }
        Operation put = document.getPaths()
                .getPathItem(inKeyspace(HttpCall.PUT_KEY.path()))
                .getPUT();
        List<Parameter> ofPut = new ArrayList<>(put.getParameters());
        ofPut.add(LEASE_POSITION, OASFactory.createParameter().ref("lease"));
        put.parameters(ofPut).responses(with(put.getResponses(), Map.of("404", "notFound")));
    }

    /** The path of a call in a keyspace. A path cannot have two parameters called {@code name}. */
    public static String inKeyspace(String path) {
        return KeyspacePath.in(isNamed(path) ? "{keyspace}" : "{name}", path);
    }

    private static boolean isNamed(String path) {
        return path.contains("{name}");
    }

    private static Operation inKeyspace(Operation plain) {
        return OASFactory.createOperation()
                .operationId(plain.getOperationId() + "InKeyspace")
                .summary(plain.getSummary())
                .description("As " + plain.getOperationId() + ", in a keyspace.")
                .addTag("keyspaces")
                .parameters(plain.getParameters())
                .requestBody(plain.getRequestBody())
                .responses(with(plain.getResponses(), OF_A_KEYSPACE));
    }

    /**
     * Returns an operation's responses plus the common error responses that it does not define itself.
     *
     * @param errors maps an HTTP status to the name of a response in the OpenAPI document's {@code components}
     */
    private static APIResponses with(APIResponses own, Map<String, String> errors) {
        Map<String, APIResponse> all = new TreeMap<>(own.getAPIResponses());
        errors.forEach((status, name) ->
                all.putIfAbsent(status, OASFactory.createAPIResponse().ref(name)));
        APIResponses responses = OASFactory.createAPIResponses();
        all.forEach(responses::addAPIResponse);
        return responses;
    }
}

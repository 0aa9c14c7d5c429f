package dev.ashlar.access.filter;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Maps requests to the permissions that they require. The first matching row decides; a request that matches no row
 * requires an administrator.
 *
 * <p>A template is either a literal path, or ends in a placeholder in braces that matches the rest of the path,
 * including {@code /}. Immutable.
 */
public final class RuleTable implements Rules {
    private static final Permission ADMIN = new Permission.Admin();
    private static final Permission ANY_TOKEN = new Permission.AnyToken();
    private static final Permission NOTHING = new Permission.Nothing();
    private static final Permission PEER = new Permission.Peer();

    /**
     * The HTTP methods and the URL path template that an access rule covers. Lets tests check that every route has a
     * rule.
     */
    public record Row(Set<String> methods, String template) {
        /** Whether the path matches this row's template. */
        public boolean covers(String path) {
            return new Pattern(template).covers(path);
        }
    }

    /** A path template that is parsed once, since every request is matched against it. */
    private record Pattern(String template, String fixed, boolean openEnded) {
        Pattern(String template) {
            this(template, template.substring(0, end(template)), template.endsWith("}"));
        }

        private static int end(String template) {
            int brace = template.indexOf('{');
            return brace < 0 ? template.length() : brace;
        }

        boolean covers(String path) {
            if (openEnded) {
                return path.startsWith(fixed);
            }
            boolean slashed = path.length() == template.length() + 1 && path.endsWith("/") && !template.endsWith("/");
            return path.startsWith(template) && (path.length() == template.length() || slashed);
        }

        String rest(String path) {
            return openEnded ? path.substring(fixed.length()) : "";
        }
    }

    private record Rule(Row row, Pattern pattern, Function<Request, Permission> need) {
        Rule(Row row, Function<Request, Permission> need) {
            this(row, new Pattern(row.template), need);
        }
    }

    private record Request(String rest, String query) {}

    private final List<Rule> rules;

    private RuleTable(List<Rule> rules) {
        this.rules = rules;
    }

    @Override
    public Permission need(String method, String path, String query) {
        for (Rule rule : rules) {
            if (rule.pattern.covers(path) && rule.row.methods.contains(method)) {
                return rule.need.apply(new Request(rule.pattern.rest(path), query));
            }
        }
        return ADMIN;
    }

    /** Returns the HTTP methods and URL path template of each access rule, in the order in which rules are tried. */
    public List<Row> rows() {
        return rules.stream().map(Rule::row).toList();
    }

    /**
     * Returns a builder for a table that maps requests to the permissions they require.
     *
     * @param key decodes a key from the part of a path that a placeholder matches (after {@code /v1/kv/}, say), as the
     *     routes do
     * @param prefix extracts the decoded key prefix from a query string, as the routes do; empty if there is none
     */
    public static Builder of(UnaryOperator<String> key, Function<String, String> prefix) {
        return new Builder(key, prefix);
    }

    /** Builder of a rule table. Each {@code methods} argument is a space-separated list of HTTP methods. */
    public static final class Builder {
        private final UnaryOperator<String> key;
        private final Function<String, String> prefix;
        private final List<Rule> rules = new ArrayList<>();

        private Builder(UnaryOperator<String> key, Function<String, String> prefix) {
            this.key = key;
            this.prefix = prefix;
        }

        public Builder readKey(String methods, String template) {
            return add(methods, template, request -> new Permission.Read(key.apply(request.rest)));
        }

        public Builder writeKey(String methods, String template) {
            return add(methods, template, request -> new Permission.Write(key.apply(request.rest)));
        }

        public Builder readRange(String methods, String template) {
            return add(methods, template, request -> new Permission.Read(prefix.apply(request.query)));
        }

        public Builder writeRange(String methods, String template) {
            return add(methods, template, request -> new Permission.Write(prefix.apply(request.query)));
        }

        public Builder anyToken(String methods, String template) {
            return add(methods, template, request -> ANY_TOKEN);
        }

        public Builder admin(String methods, String template) {
            return add(methods, template, request -> ADMIN);
        }

        public Builder nothing(String methods, String template) {
            return add(methods, template, request -> NOTHING);
        }

        /**
         * Adds a rule for a route that only the cluster's own processes may call. The access filter enforces this for
         * paths below {@code /internal/} even without a rule.
         */
        public Builder peer(String methods, String template) {
            return add(methods, template, request -> PEER);
        }

        private Builder add(String methods, String template, Function<Request, Permission> need) {
            rules.add(new Rule(new Row(Set.of(methods.split(" ")), template), need));
            return this;
        }

        public RuleTable build() {
            return new RuleTable(List.copyOf(rules));
        }
    }
}

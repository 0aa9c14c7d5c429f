package dev.ashlar.common.syntax;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class UsageTest {
    @Test
    void percentSignsAndVariablesAreShownAsWritten() {
        Syntax syntax = new Syntax("put", "Header: %s ${user.home}")
                .argument("KEY", "Argument: %s ${user.home}")
                .option("--ttl", "TIME", "Option: %s ${user.home}")
                .examples("Example: %s ${user.home}");

        assertThat(Usage.of(syntax).lines())
                .filteredOn(line -> line.endsWith(": %s ${user.home}"))
                .hasSize(4);
    }

    @Test
    void theUsageLineShowsWhichArgumentsAreOptional() {
        Syntax syntax = new Syntax("lock", "")
                .argument("NAME", "")
                .optional("OWNER", "")
                .rest("COMMAND", "")
                .flag("--wait", "");

        assertThat(Usage.line(syntax)).isEqualTo("Usage: ashlar lock [OPTIONS] NAME [OWNER] [COMMAND...]");
        assertThat(Usage.line(new Syntax("bench", "").passesOn())).isEqualTo("Usage: ashlar bench [OPTIONS]");
    }
}

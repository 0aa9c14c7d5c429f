package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import dev.ashlar.acceptance.commits.Programs.Ended;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A folder in which {@code make-tokens} and {@code make-certificates} run with a stand-in for kubectl. Each Secret is a
 * folder {@code cluster/NAME} with its files and its {@code resourceVersion}.
 */
record SecretStore(Path directory) {
    private static final String KUBECTL = """
            #!/bin/bash
            [ ! -e unreachable ] || exit 1
            case $3 in
              get)
                [ -d cluster/$5 ] || exit 0
                for field in $(tr -d '\\\\{}' <<< "${8#jsonpath=}" | tr , ' '); do
                  case $field in
                    .data.*) cat "cluster/$5/${field#.data.}" | base64 | tr -d '\\n' ;;
                    *) cat "cluster/$5/${field##*[./]}" ;;
                  esac 2> /dev/null
                  echo
                done | paste -sd, - ;;
              create)
                mkdir cluster/$6 || exit
                printf 1 > cluster/$6/resourceVersion
                for word in "${@:7}"; do cp "${word#*=}" cluster/$6; done ;;
              patch)
                version=$(< cluster/$5/resourceVersion)
                grep -q "resourceVersion.:.$version[^0-9]" "$9" || exit
                printf $((version + 1)) > cluster/$5/resourceVersion
                sed 's/.*"data"://' "$9" | tr -d '{}"' | tr , '\\n' |
                  while IFS=: read -r file data; do base64 -d <<< "$data" > cluster/$5/$file; done ;;
              delete) rm -rf cluster/$5 ;;
              *) exit 1 ;;
            esac
            """;

    static SecretStore create(Path directory) throws Exception {
        Files.createDirectory(directory.resolve("cluster"));
        Path programs = Files.createDirectory(directory.resolve("programs"));
        assertThat(Files.writeString(programs.resolve("kubectl"), KUBECTL)
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        Path components = Programs.ROOT.resolve("gitops/components");
        Files.copy(components.resolve("auth/make-tokens"), programs.resolve("make-tokens"));
        Files.copy(components.resolve("tls/make-certificates"), programs.resolve("make-certificates"));
        return new SecretStore(directory);
    }

    String read(String file) throws Exception {
        return Files.readString(directory.resolve(file));
    }

    String ok(String line) throws Exception {
        Ended ended = run(line);
        assertThat(ended.code()).as(ended.text()).isZero();
        return ended.text();
    }

    /** Runs a command line that must fail and leave the Secrets as they are, and returns what it says. */
    String refused(String line) throws Exception {
        ok("rm -rf before && cp -R cluster before");
        Ended ended = run(line);
        assertThat(ended.code()).as(ended.text()).isEqualTo(2);
        ok("diff -r before cluster");
        return ended.text();
    }

    /** Runs a command line from a file, so that its encoding does not depend on the locale. */
    Ended run(String line) throws Exception {
        Files.writeString(directory.resolve("line"), line);
        String path = directory.resolve("programs") + ":" + System.getenv("PATH");
        return Programs.run(directory, Map.of("PATH", path), "bash", "-o", "pipefail", "line");
    }
}

package dev.ashlar.backup.s3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The variable {@code NO_PROXY} as curl reads it: domains with their subdomains, addresses and CIDR ranges. Resolves no name. */
record NoProxy(String list) {
    boolean includes(String host) {
        String name = normalized(host);
        Optional<byte[]> address = address(name);
        return list.equals("*")
                || Arrays.stream(list.split("[,\\s]+", -1))
                        .map(NoProxy::normalized)
                        .anyMatch(entry -> address.isPresent()
                                ? isInRange(address.get(), entry)
                                : name.equals(entry) || name.endsWith("." + entry));
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", "");
    }

    private static boolean isInRange(byte[] address, String range) {
        String[] parts = range.split("/", 2);
        Optional<byte[]> network = address(parts[0]).filter(bytes -> bytes.length == address.length);
        if (network.isEmpty() || (parts.length == 2 && !parts[1].matches("\\d{1,3}"))) {
            return false;
        }
        int hostBits = parts.length == 1 ? 0 : Byte.SIZE * address.length - Integer.parseInt(parts[1]);
        return new BigInteger(1, address).xor(new BigInteger(1, network.get())).bitLength() <= hostBits;
    }

    private static Optional<byte[]> address(String literal) {
        try {
            return Optional.of(InetAddress.ofLiteral(literal).getAddress());
        } catch (IllegalArgumentException isName) {
            return Optional.empty();
        }
    }
}

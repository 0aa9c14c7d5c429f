package dev.ashlar.cli.dev;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import dev.ashlar.launch.Ports;
import dev.ashlar.launch.Service;

/** One process to run: its command line, its additional environment variables, and its log file. */
public record ProcessSpec(
        Service service, String name, Ports ports, List<String> command, Map<String, String> environment, Path log) {}

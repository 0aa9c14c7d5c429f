package dev.ashlar.backup.archiver;

import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Settings of the archiver.
 *
 * @param uploadEvery longest time between two log objects, and so nearly the most that a disaster loses
 * @param baseAfterBytes size of the log after which a base is taken before its time, which limits a replay
 * @param keep how far back a recovery can go; whole seconds
 * @param management address of the metrics and the readiness check
 */
public record ArchiverSettings(
        Duration uploadEvery, Duration baseEvery, long baseAfterBytes, Duration keep, InetSocketAddress management) {}

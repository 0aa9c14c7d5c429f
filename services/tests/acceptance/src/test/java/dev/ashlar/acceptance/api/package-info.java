/** The HTTP API from outside: normal use, and input that only an attacker or a broken client sends (S8). */
package dev.ashlar.acceptance.api;

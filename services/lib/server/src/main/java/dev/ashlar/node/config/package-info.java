/** Validation of the settings that stores and coordinators share. */
package dev.ashlar.node.config;

/**
 * Command-line parsing and help, by picocli. A command declares its {@link dev.ashlar.common.syntax.Syntax} with method
 * calls, since annotations would need reflection metadata in the native executables. A module that uses this package
 * declares picocli as its own dependency.
 */
package dev.ashlar.common.syntax;

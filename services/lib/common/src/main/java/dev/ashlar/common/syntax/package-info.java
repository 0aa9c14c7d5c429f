/**
 * Command-line parsing and help. A command declares its {@link dev.ashlar.common.syntax.Syntax} with method calls; the
 * parser, the help and the completion read it. Reflection over annotations would take longer than most commands do.
 */
package dev.ashlar.common.syntax;

/**
 * What a command line may say. A command declares its {@link dev.ashlar.cli.syntax.Syntax} by calls; the parser, the
 * help and the completion read it. Reflection over annotations would take longer than most commands do.
 */
package dev.ashlar.cli.syntax;

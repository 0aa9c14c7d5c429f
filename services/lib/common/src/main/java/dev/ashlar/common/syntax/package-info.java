/**
 * What a command line may say. A command declares its {@link dev.ashlar.common.syntax.Syntax} by calls; the parser, the
 * help and the completion read it. Reflection over annotations would take longer than most commands do.
 */
package dev.ashlar.common.syntax;

/**
 * Parts of the HTTP API that stores and coordinators share. Quarkus discovers them through {@code META-INF/beans.xml}.
 */
package dev.ashlar.node.api;

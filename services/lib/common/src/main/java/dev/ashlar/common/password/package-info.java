/** The stored form of the passwords of etcd's users. Stores write and check it; {@code ashlar migrate} writes it. */
package dev.ashlar.common.password;

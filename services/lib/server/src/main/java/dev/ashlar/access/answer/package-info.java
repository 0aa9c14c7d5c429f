/**
 * What the answers of all processes have in common: errors as problems (RFC 9457), and headers that say how fresh an
 * answer is. Routes of the stores and the coordinators call it, on event loops; it decides about no request.
 */
package dev.ashlar.access.answer;

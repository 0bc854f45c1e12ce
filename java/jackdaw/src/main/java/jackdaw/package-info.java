/**
 * Temporary Kafka clusters for tests. Annotate a JUnit test class with {@link jackdaw.JackdawTest},
 * or call {@link jackdaw.Jackdaw#start()}.
 */
package jackdaw;

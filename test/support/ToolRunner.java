import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Runs Apache Kafka's tools one after the other in one process (test/support/java-process.ts starts
 * it). A request on stdin has a main class, its arguments and its stdin. The answer has the exit
 * code and both outputs. Each tool finds what a new process would have: no static values of an
 * earlier tool, no threads, and client ids that begin at 1.
 */
public final class ToolRunner {
  private static final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private static final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private static final Map<AtomicInteger, Integer> sequences = new LinkedHashMap<>();
  private static volatile boolean isRunning = false;

  public static void main(String[] none) throws Exception {
    DataInputStream requests = new DataInputStream(new BufferedInputStream(System.in));
    DataOutputStream answers = new DataOutputStream(new FileOutputStream(FileDescriptor.out));
    System.setOut(new PrintStream(out, true, Charset.defaultCharset()));
    System.setErr(new PrintStream(err, true, Charset.defaultCharset()));
    findSequence("org.apache.kafka.clients.admin.KafkaAdminClient", "ADMIN_CLIENT_ID_SEQUENCE");
    findSequence("org.apache.kafka.clients.consumer.ConsumerConfig", "CONSUMER_CLIENT_ID_SEQUENCE");
    findSequence("org.apache.kafka.clients.producer.ProducerConfig", "PRODUCER_CLIENT_ID_SEQUENCE");
    Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding"));
    // argparse4j calls System.exit, which nothing can stop. The process then ends with its answer.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      if (isRunning) send(answers, 0, false);
    }));
    try {
      while (true) {
        String[] words = new String[requests.readInt()];
        for (int i = 0; i < words.length; i++) words[i] = new String(readBytes(requests), charset);
        byte[] stdin = readBytes(requests);
        // This thread reads on, so that the process ends with the test that started it.
        new Thread(() -> answer(words, stdin, answers)).start();
      }
    } catch (EOFException end) {
      Runtime.getRuntime().halt(0);
    }
  }

  private static byte[] readBytes(DataInputStream from) throws IOException {
    byte[] bytes = new byte[from.readInt()];
    from.readFully(bytes);
    return bytes;
  }

  private static void findSequence(String type, String name) throws Exception {
    Field field = Class.forName(type).getDeclaredField(name);
    field.setAccessible(true);
    AtomicInteger sequence = (AtomicInteger) field.get(null);
    sequences.put(sequence, sequence.get());
  }

  private static void answer(String[] words, byte[] stdin, DataOutputStream answers) {
    try {
      ThreadGroup group = new ThreadGroup("tool");
      Set<Thread> exiting = ConcurrentHashMap.newKeySet();
      isRunning = true;
      int code = run(words, stdin, group, exiting);
      isRunning = false;
      boolean isReusable = isQuiet(group, exiting);
      if (isReusable) forget();
      send(answers, code, isReusable);
      // The end of the process also closes the connections that the tool left open.
      if (!isReusable) Runtime.getRuntime().halt(code);
    } catch (Throwable error) {
      error.printStackTrace(new PrintStream(new FileOutputStream(FileDescriptor.err), true));
      Runtime.getRuntime().halt(1);
    }
  }

  /** If the process is not reusable, its own exit code is that of the tool. */
  private static void send(DataOutputStream answers, int code, boolean isReusable) {
    byte[] stdout = out.toByteArray();
    byte[] stderr = err.toByteArray();
    out.reset();
    err.reset();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream answer = new DataOutputStream(bytes);
    try {
      answer.writeInt(9 + stdout.length + stderr.length);
      answer.writeInt(code);
      answer.writeBoolean(isReusable);
      answer.writeInt(stdout.length);
      answer.write(stdout);
      answer.write(stderr);
      answers.write(bytes.toByteArray());
    } catch (IOException nobodyListens) {
      Runtime.getRuntime().halt(1);
    }
  }

  /** Runs a tool until it exits, or until its last thread that is no daemon ends. */
  private static int run(String[] words, byte[] stdin, ThreadGroup group, Set<Thread> exiting)
      throws Exception {
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    List<Thread> hooks = Collections.synchronizedList(new ArrayList<>());
    InvocationHandler stop =
        (self, method, args) -> {
          exiting.add(Thread.currentThread());
          exit.complete((Integer) args[0]);
          // No code after an exit may run.
          while (true) LockSupport.park();
        };
    setOnExit("setExitProcedure", stop);
    setOnExit("setHaltProcedure", stop);
    setOnExit(
        "setShutdownHookAdder",
        (self, method, args) -> hooks.add(new Thread(group, (Runnable) args[1], (String) args[0])));
    System.setIn(new ByteArrayInputStream(stdin));
    ClassLoader classes = new ToolClasses();
    int[] code = {0};
    Thread main = new Thread(group, () -> code[0] = callMain(classes, words), "main");
    main.setContextClassLoader(classes);
    main.start();
    while (!exit.isDone() && threads(group).stream().anyMatch(each -> !each.isDaemon())) {
      try {
        exit.get(2, TimeUnit.MILLISECONDS);
      } catch (TimeoutException notYet) {
        // Look at the threads again.
      }
    }
    for (Thread hook : hooks) hook.start();
    for (Thread hook : hooks) hook.join();
    return exit.getNow(code[0]);
  }

  /** Calls a setter of Kafka's class Exit, which is in another package before 4.4. */
  private static void setOnExit(String name, InvocationHandler handler) throws Exception {
    Class<?> exit;
    try {
      exit = Class.forName("org.apache.kafka.common.utils.internals.Exit");
    } catch (ClassNotFoundException olderRelease) {
      exit = Class.forName("org.apache.kafka.common.utils.Exit");
    }
    Method setter =
        Arrays.stream(exit.getMethods()).filter(each -> each.getName().equals(name)).findAny().get();
    setter.invoke(
        null, Proxy.newProxyInstance(exit.getClassLoader(), setter.getParameterTypes(), handler));
  }

  private static int callMain(ClassLoader classes, String[] words) {
    String[] args = Arrays.copyOfRange(words, 1, words.length);
    try {
      classes.loadClass(words[0]).getMethod("main", String[].class).invoke(null, (Object) args);
      return 0;
    } catch (InvocationTargetException error) {
      System.err.print("Exception in thread \"main\" ");
      error.getCause().printStackTrace();
      return 1;
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static List<Thread> threads(ThreadGroup group) {
    Thread[] found = new Thread[group.activeCount() + 10];
    int count = group.enumerate(found);
    return Arrays.asList(found).subList(0, count);
  }

  /** Whether the tool has left no threads. One that is just ending gets a moment. */
  private static boolean isQuiet(ThreadGroup group, Set<Thread> exiting) throws Exception {
    for (Thread each : threads(group)) {
      if (exiting.contains(each)) continue;
      each.join(20);
      if (each.isAlive()) return false;
    }
    return true;
  }

  private static void forget() throws Exception {
    sequences.forEach(AtomicInteger::set);
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    for (ObjectName name : beans.queryNames(new ObjectName("kafka.*:*"), null)) {
      beans.unregisterMBean(name);
    }
  }

  /** Loads the classes of the tools anew, because some count in static fields. */
  private static final class ToolClasses extends URLClassLoader {
    private static final String tools = "org.apache.kafka.tools.";

    ToolClasses() throws Exception {
      super(new URL[] {jarOf("org.apache.kafka.tools.TopicCommand")}, ToolRunner.class.getClassLoader());
    }

    private static URL jarOf(String type) throws Exception {
      return Class.forName(type, false, ToolRunner.class.getClassLoader())
          .getProtectionDomain().getCodeSource().getLocation();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(tools)) return super.loadClass(name, resolve);
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) return loaded;
        try {
          return findClass(name);
        } catch (ClassNotFoundException inAnotherJar) {
          return super.loadClass(name, resolve);
        }
      }
    }
  }
}

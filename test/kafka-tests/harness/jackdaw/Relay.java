package jackdaw;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** Passes connections on to a broker, and logs in with SASL/PLAIN for clients that don't. */
final class Relay {
    static final String PASSWORD = "test";
    private static final int HEADER_BYTES = 10;

    /** Listens on the port, and returns the port on which it expects the broker. */
    static int start(int port, Supplier<String> user) {
        InetSocketAddress target = Ports.allocate(new InetSocketAddress("localhost", 0));
        try {
            var server = new ServerSocket(port, 50, target.getAddress());
            runInBackground(
                    () -> {
                        while (true) relay(server.accept(), target, user.get());
                    });
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
        return target.getPort();
    }

    private static void relay(Socket client, InetSocketAddress target, String user) {
        var broker = new Socket();
        runInBackground(
                () -> {
                    broker.connect(target);
                    client.setTcpNoDelay(true);
                    broker.setTcpNoDelay(true);
                    logIn(broker, user);
                    runInBackground(
                            () -> broker.getInputStream().transferTo(client.getOutputStream()),
                            client,
                            broker);
                    client.getInputStream().transferTo(broker.getOutputStream());
                },
                client,
                broker);
    }

    private static void logIn(Socket broker, String user) throws IOException {
        byte[] mechanism = "PLAIN".getBytes();
        send(
                broker,
                ApiKeys.SASL_HANDSHAKE,
                1,
                ByteBuffer.allocate(2 + mechanism.length)
                        .putShort((short) mechanism.length)
                        .put(mechanism));
        byte[] login = ("\0" + user + "\0" + PASSWORD).getBytes();
        send(
                broker,
                ApiKeys.SASL_AUTHENTICATE,
                0,
                ByteBuffer.allocate(4 + login.length).putInt(login.length).put(login));
    }

    /** Sends a request with correlation id 0 and an empty client id, and skips the response. */
    private static void send(Socket broker, ApiKeys api, int version, ByteBuffer body)
            throws IOException {
        int size = HEADER_BYTES + body.capacity();
        var frame =
                ByteBuffer.allocate(4 + size)
                        .putInt(size)
                        .putShort(api.id)
                        .putShort((short) version);
        broker.getOutputStream()
                .write(frame.putInt(0).putShort((short) 0).put(body.array()).array());
        var in = new DataInputStream(broker.getInputStream());
        in.readNBytes(in.readInt());
    }

    private static void runInBackground(Node.Work work, Socket... closedAfterwards) {
        var thread =
                new Thread(
                        () -> {
                            try {
                                try {
                                    work.run();
                                } finally {
                                    for (Socket socket : closedAfterwards) socket.close();
                                }
                            } catch (IOException closed) {
                                // One side has closed its connection.
                            }
                        });
        thread.setDaemon(true);
        thread.start();
    }
}

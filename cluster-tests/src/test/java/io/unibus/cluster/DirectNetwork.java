package io.unibus.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;

/** A network whose nodes listen on the test's own host. Its paths cannot be cut. */
public abstract class DirectNetwork implements ClusterNetwork {
    static boolean isFree(String address, int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(address))) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    @Override
    public List<String> on(int node) {
        return List.of();
    }

    @Override
    public String clusterAddress(int node) {
        return host(node) + ":" + port(node, CLUSTER_PORT);
    }

    @Override
    public URI url(int node) {
        return URI.create("http://" + host(node) + ":" + port(node, HTTP_PORT));
    }

    @Override
    public String nats(int node) {
        return host(node) + ":" + port(node, NATS_PORT);
    }

    @Override
    public void cut(int from, int to) {
        throw new AssertionError("loopback paths cannot be cut: ask for withPartitions()");
    }

    @Override
    public void reject(int from, int to) {
        throw new AssertionError("loopback paths have no firewall: ask for withPartitions()");
    }

    @Override
    public void forbidDialing(int from, int to) {
        reject(from, to);
    }

    @Override
    public void congest(int node) {
        throw new AssertionError("loopback paths cannot be congested: ask for withPartitions()");
    }

    @Override
    public void throttle(int node, int megabits) {
        throw new AssertionError("loopback paths cannot be throttled: ask for withPartitions()");
    }

    @Override
    public void slowAll() {
        throw new AssertionError("loopback paths cannot be slowed: ask for withPartitions()");
    }

    @Override
    public void heal() {
        // nothing was cut
    }
}

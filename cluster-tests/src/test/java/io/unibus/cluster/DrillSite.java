package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The machines of a drill: the manual's hosts {@code 10.0.0.1} to {@code 10.0.0.5} with the nodes a to e, and those of three peers. */
public final class DrillSite implements AutoCloseable {
    private static final Pattern HOST = Pattern.compile("10\\.0\\.0\\.(\\d)");

    private final Scenario scenario;
    private final LoopbackNetwork network = LoopbackNetwork.unused();
    private final Path directory;
    private final List<DrillMachine> hosts;

    /** The machine of alice, who is an admin and owns the queue. */
    public final DrillMachine admin;

    public final DrillMachine worker;
    final DrillMachine submitter;

    public DrillSite(Scenario scenario) {
        this.scenario = scenario;
        this.directory = scenario.directory("site");
        this.hosts = IntStream.rangeClosed(1, 5)
                .mapToObj(number -> DrillMachine.create(
                        scenario,
                        network,
                        directory.resolve(network.host(number)),
                        Character.toString('a' + number - 1)))
                .toList();
        this.admin = newMachine("alice");
        this.worker = newMachine("worker");
        this.submitter = newMachine("submitter");
    }

    public DrillMachine newMachine(String name) {
        return DrillMachine.create(scenario, network, directory.resolve(name), name);
    }

    public DrillMachine host(int number) {
        return hosts.get(number - 1);
    }

    public List<DrillMachine> hostsInService() {
        return hosts.stream().filter(DrillMachine::isInService).toList();
    }

    /** Returns the machines that the first line of a block of the manual names. */
    public List<DrillMachine> machinesAt(String place) {
        List<DrillMachine> all = hostsInService();
        return switch (place) {
            case "each host", "each host that is left", "each host of the new cluster", "one host after the other" ->
                all;
            case "a single node" -> all.size() == 1 ? all : List.of();
            case "the first host of a cluster" -> all.size() == 1 ? List.of() : all.subList(0, 1);
            case "the other hosts of a cluster" -> all.subList(1, all.size());
            case "an admin's machine", "the owner's machine" -> List.of(admin);
            case "each peer's machine" -> List.of(admin, worker, submitter);
            default -> hostsNamedIn(place);
        };
    }

    private List<DrillMachine> hostsNamedIn(String place) {
        List<DrillMachine> named = HOST.matcher(place)
                .results()
                .map(address -> host(Integer.parseInt(address.group(1))))
                .toList();
        assertThat(named).as("the machines of \"# on %s\"", place).isNotEmpty();
        return named;
    }

    /** Returns the plan of "Form a cluster" up to the invitation of the admin. */
    public Drill forming() {
        return new Drill(this, "cluster.md", "Form a cluster")
                .once("Start the first node", "Start the others", "Wait until the cluster is healthy");
    }

    /** Runs a plan from {@link #forming}, and lets alice join. */
    public void form(Drill forming) {
        forming.replacing("--admin", "--admin > invitation")
                .then("Invite the first admin", this::joinAsAdmin)
                .run();
    }

    /** Starts a single node or a cluster of three, and lets alice join. */
    public void start(int nodes) {
        if (nodes > 1) {
            form(forming());
            return;
        }
        host(1).type("""
                unibus init --host 10.0.0.1
                systemctl enable --now unibus
                sudo -u unibus unibus invite --name alice --admin > invitation
                """);
        joinAsAdmin();
    }

    private void joinAsAdmin() {
        admin.type("ssh root@10.0.0.1 cat /root/invitation | unibus join");
    }

    /** Lets alice invite the user of a machine to the bus and to a room. */
    public void invite(DrillMachine machine, String name, String room) {
        String invitation = "../../alice/root/" + name + ".invitation";
        admin.type("rm -f " + invitation);
        Process inviting = admin.startUnibus("invite " + room + " --name " + name + " > " + invitation);
        machine.type("until [ -s " + invitation + " ]; do sleep 0.05; done; unibus join < " + invitation);
        Await.until("the end of the invitation", HangLimit.DURATION, () -> !inviting.isAlive());
    }

    /** Waits until each host in service says that the cluster is healthy and consists of these hosts. */
    public void awaitHealthy() {
        List<DrillMachine> members = hostsInService();
        for (DrillMachine host : members) {
            host.awaitPrinted("unibus check", "UNIBUS OK");
        }
        if (members.size() > 1) {
            assertThat(members.get(0).type("unibus check")).contains("nodes_up=" + members.size() + " ");
        }
    }

    @Override
    public void close() {
        Proc.touching(directory).forEach(Proc::kill);
    }
}

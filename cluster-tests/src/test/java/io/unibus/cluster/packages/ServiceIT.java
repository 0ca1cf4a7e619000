package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.BuiltPackages;
import io.unibus.cluster.Command;
import io.unibus.cluster.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the Debian package on a host with a real systemd, whose unit forbids more than any test of a plain process
 * does. The host is a container with the files of this machine. What it writes goes into a directory of the test.
 */
final class ServiceIT {
    /** The commands that an operator types on a new host, and the faults that the service must bear. */
    private static final String OPERATOR = """
            set -eux
            ip link set lo up
            ip address add 10.9.8.7/32 dev lo
            dpkg --install /unibus.deb
            unibus init --host 10.9.8.7
            systemctl enable --now unibus
            runuser -u unibus -- unibus user add "$(unibus identity new /admin.seed)" --handle admin --admin
            runuser -u unibus -- unibus user list
            unibus room create --identity /admin.seed a.room
            unibus ca >/dev/null
            unibus snapshot export /backup.unibus

            systemctl kill --signal=KILL --kill-who=main unibus
            timeout 60 sh -c 'until unibus status; do sleep 0.2; done'
            unibus room members --identity /admin.seed a.room

            echo 'replicas=none' >>/etc/unibus/node.properties
            if systemctl restart unibus; then exit 11; fi
            sed -i '$d' /etc/unibus/node.properties
            systemctl start unibus
            systemctl stop unibus
            test "$(systemctl show --property=ExecMainStatus --value unibus)" = 0
            if pgrep --exact nats-server; then exit 12; fi

            rm -r /var/lib/unibus/* /etc/unibus/node.properties
            unibus init --host 10.9.8.7 --cluster 10.9.8.7,10.9.8.8,10.9.8.9
            systemctl start unibus # returns, although the others are missing
            if unibus status; then exit 13; fi
            dpkg --purge unibus
            if pgrep --exact nats-server; then exit 14; fi
            test -d /var/lib/unibus
            """;

    private static final String UNIT = """
            [Unit]
            Requires=basic.target
            After=basic.target
            [Service]
            Type=oneshot
            ExecStart=sh -c 'sh /operator.sh >/operator.log 2>&1; systemctl exit $?'
            """;

    /**
     * A script that boots the host, which has no network but its own loopback. Argument: the directory with the package
     * and the operator's script, in which the host comes to be.
     */
    private static final String BOOT = """
            cd "$1"
            mkdir written scratch host
            mount -t overlay -o "lowerdir=/,upperdir=$1/written,workdir=$1/scratch" overlay host
            cp unibus.deb operator.sh host/
            cp operator.service host/etc/systemd/system/
            exec timeout 300 systemd-nspawn --quiet --register=no --keep-unit --console=pipe --directory="$1/host" \
                --private-network --resolv-conf=off --boot systemd.unit=operator.service </dev/null
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void thePackageServesUnderSystemd() throws IOException {
        String problem = Command.problemOf(List.of("unshare", "--mount", "systemd-nspawn", "--version"));
        Assumptions.assumeTrue(problem.isEmpty(), "this machine boots no containers: " + problem);
        Path host = Files.createDirectory(scenario.directory("host"));
        Files.copy(BuiltPackages.debianPackage(), host.resolve("unibus.deb"));
        Files.writeString(host.resolve("operator.sh"), OPERATOR);
        Files.writeString(host.resolve("operator.service"), UNIT);

        String end = Command.problemOf(List.of("unshare", "--mount", "sh", "-euc", BOOT, "sh", host.toString()));

        Path log = host.resolve("written/operator.log");
        Assumptions.assumeTrue(Files.exists(log), "this machine boots no containers: " + end);
        assertThat(end).as(Files.readString(log)).doesNotContain("exit code");
    }
}

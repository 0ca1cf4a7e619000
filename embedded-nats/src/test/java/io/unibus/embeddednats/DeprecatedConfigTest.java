package io.unibus.embeddednats;

import static io.unibus.embeddednats.ServerConfigTest.USER_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the types with which programs written against 0.0 configure a server. */
@SuppressWarnings("deprecation")
final class DeprecatedConfigTest {
    private static final HostPort LISTEN = new HostPort("127.0.0.1", 6222);
    private static final List<HostPort> ROUTES = List.of(LISTEN, new HostPort("127.0.0.2", 6222));
    private static final Secret SECRET = Secret.of("hunter2");

    @Test
    void serverIsConfiguredAsWithThePresentTypes() {
        ServerConfig.Builder deprecated = ServerConfig.builder("n")
                .account(new Account("APP", true, List.of(User.nkey(USER_KEY), User.password("app", SECRET))))
                .cluster(new Cluster("c", LISTEN, ROUTES, Optional.of(new User.Password("route", SECRET))));
        ServerConfig.Builder present = ServerConfig.builder("n")
                .account(new NatsAccount(
                        "APP", true, List.of(NatsUser.nkey(USER_KEY), NatsUser.password("app", SECRET))))
                .cluster(new ClusterConfig("c", LISTEN, ROUTES, Optional.of(new NatsUser.Password("route", SECRET))));

        assertThat(text(deprecated)).isEqualTo(text(present)).contains(USER_KEY, "hunter2", "127.0.0.2:6222");
    }

    @Test
    void constructorsRefuseWrongValues() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Account("a b", false, List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> User.nkey("U"));
        assertThatIllegalArgumentException().isThrownBy(() -> User.password("a\nb", SECRET));
        assertThatIllegalArgumentException().isThrownBy(() -> new Cluster("a b", LISTEN, ROUTES, Optional.empty()));
    }

    @Test
    void listsAreCopied() {
        List<User> users = new ArrayList<>(List.of(User.password("app", SECRET)));
        List<HostPort> routes = new ArrayList<>(ROUTES);
        Account account = new Account("APP", false, users);
        Cluster cluster = new Cluster("c", LISTEN, routes, Optional.empty());
        users.clear();
        routes.clear();

        assertThat(account.users()).hasSize(1);
        assertThat(cluster.routes()).isEqualTo(ROUTES);
    }

    private static String text(ServerConfig.Builder builder) {
        ServerConfig config = builder.jetStream(Path.of("/data/jetstream")).build();
        return ConfigText.render(config, config.routes(), new RunDirectory(Path.of("/data")), 0, 1_000_000);
    }
}

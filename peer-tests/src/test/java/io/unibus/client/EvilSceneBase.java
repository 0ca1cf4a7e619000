package io.unibus.client;

import io.unibus.node.TestNode;
import io.unibus.protocol.RoomPolicy;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives a test class an honest node, and each of its tests a new {@link EvilScene}. A process runs one such class at a time. */
abstract class EvilSceneBase {
    static TestNode node;
    static Path dataDir;

    @TempDir
    Path directory;

    EvilScene scene;

    @BeforeAll
    static void startNode(@TempDir Path empty) {
        dataDir = empty;
        node = TestNode.start(dataDir, Map.of());
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    /** Returns the policy of the scene's room. */
    RoomPolicy policy() {
        return RoomPolicy.DEFAULT;
    }

    @BeforeEach
    final void openScene() throws Exception {
        scene = EvilScene.open(node, directory, policy());
    }

    @AfterEach
    final void closeScene() throws Exception {
        scene.close();
    }
}

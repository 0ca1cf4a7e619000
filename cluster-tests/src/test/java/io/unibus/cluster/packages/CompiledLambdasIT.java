package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/** Checks the classes that the build makes of lambdas, also those that no other test runs from the jar. */
class CompiledLambdasIT {
    @Test
    void eachClassIsVerifiedAndMayCallItsOwner() throws IOException, ClassNotFoundException {
        URL[] path = {Unibus.jar().toUri().toURL()};
        try (JarFile jar = new JarFile(Unibus.jar().toFile());
                URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            List<String> names = jar.stream()
                    .map(JarEntry::getName)
                    .filter(name -> name.startsWith("io/unibus/") && name.contains("$$Lambda"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .toList();

            assertThat(names).isNotEmpty();
            for (String name : names) {
                Class<?> lambda = Class.forName(name, /* initialize= */ true, loader);
                Class<?> owner = loader.loadClass(name.substring(0, name.indexOf("$$Lambda")));
                // Java verifies a class before it lists its methods.
                assertThatCode(owner::getDeclaredMethods).doesNotThrowAnyException();
                assertThat(lambda.isNestmateOf(owner)).as(name).isTrue();
            }
        }
    }
}

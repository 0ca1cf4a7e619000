package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/**
 * Holds the first word of every Javadoc in the sources and tests of all modules to the house style. The comments of
 * test methods are exempt: they give reasons. A callback begins with "Called when" in place of a verb in the third person.
 */
class JavadocTest {
    private static final Pattern THIRD_PERSON = Pattern.compile("[A-Z][a-z]*s");
    private static final Pattern TWO_COMMENTS = Pattern.compile("\\*/\\R\\s*/\\*\\*");
    private static final String CALLBACK = "Called when ";
    private static final Set<String> NO_VERBS = Set.of("This", "Its", "As", "Whose", "Always", "Unless", "Times", "Us");
    private static final Set<String> QUESTIONS =
            Set.of("What", "Why", "Whether", "How", "Where", "Of", "That", "Who", "Whom", "Whose", "Which", "When");
    private static final Set<String> TESTS = Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory");

    private final List<String> faults = new ArrayList<>();

    @Test
    void javadocSaysWhatAMethodDoesAndWhatATypeIs() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null,
                    manager,
                    diagnostic -> {},
                    List.of("-proc:none"),
                    null,
                    manager.getJavaFileObjectsFromPaths(sources()));
            DocTrees docs = DocTrees.instance(task);
            for (CompilationUnitTree file : task.parse()) {
                new Reader(docs, file).scan(file, null);
            }
        }
        assertThat(faults).isEmpty();
    }

    /** A newer JDK refuses to compile such a comment, and JDK 17 accepts it. */
    @Test
    void noJavadocIsSeparatedFromItsDeclarationByAnother() throws IOException {
        for (Path source : sources()) {
            if (TWO_COMMENTS.matcher(Files.readString(source)).find()) {
                faults.add(source.getFileName().toString());
            }
        }
        assertThat(faults).isEmpty();
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of("").toAbsolutePath().getParent())) {
            modules.flatMap(module -> Stream.of(module.resolve("src/main/java"), module.resolve("src/test/java")))
                    .filter(Files::isDirectory)
                    .forEach(root -> {
                        try (Stream<Path> files = Files.walk(root)) {
                            files.filter(file -> file.toString().endsWith(".java"))
                                    .forEach(sources::add);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
        assertThat(sources).as("all modules").hasSizeGreaterThan(1_000);
        return sources;
    }

    private static boolean isTest(MethodTree method) {
        return method.getModifiers().getAnnotations().stream()
                .anyMatch(annotation ->
                        TESTS.contains(annotation.getAnnotationType().toString()));
    }

    private final class Reader extends TreePathScanner<Void, Void> {
        private final DocTrees docs;
        private final CompilationUnitTree file;

        Reader(DocTrees docs, CompilationUnitTree file) {
            this.docs = docs;
            this.file = file;
        }

        @Override
        public Void visitClass(ClassTree type, Void unused) {
            check(type, false);
            return super.visitClass(type, null);
        }

        @Override
        public Void visitVariable(VariableTree variable, Void unused) {
            check(variable, false);
            return super.visitVariable(variable, null);
        }

        @Override
        public Void visitMethod(MethodTree method, Void unused) {
            if (!isTest(method)) {
                check(method, true);
            }
            return super.visitMethod(method, null);
        }

        private void check(Tree declaration, boolean isMethod) {
            DocCommentTree comment = docs.getDocCommentTree(getCurrentPath());
            if (comment == null
                    || comment.getFullBody().isEmpty()
                    || comment.getFullBody().get(0).getKind() == DocTree.Kind.INHERIT_DOC) {
                return;
            }
            String text = comment.getFullBody().toString();
            String first = text.split("[^A-Za-z]", 2)[0];
            boolean isPlain = isMethod
                    ? text.startsWith(CALLBACK) || (THIRD_PERSON.matcher(first).matches() && !NO_VERBS.contains(first))
                    : !QUESTIONS.contains(first);
            if (!isPlain) {
                long line = file.getLineMap()
                        .getLineNumber(docs.getSourcePositions().getStartPosition(file, declaration));
                faults.add(Path.of(file.getSourceFile().getName()).getFileName() + ":" + line
                        + (isMethod ? ": begin with a verb in the third person: " : ": say what it is: ") + text);
            }
        }
    }
}

package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows a procedure of the manual on a {@link DrillSite}. The commands, their machines and the order of the steps come from the
 * page. A test names each step by its first words, and adds what the step asks for only in prose.
 */
public final class Drill {
    private final DrillSite site;
    private final List<ManualStep> steps;
    private final Map<ManualStep, Runnable> actions = new HashMap<>();
    private final Map<String, String> replacements = new LinkedHashMap<>();

    public Drill(DrillSite site, String page, String heading) {
        this.site = site;
        this.steps = ManualStep.below(page, heading);
    }

    /** Replaces a text in all commands, as an operator replaces a placeholder. */
    public Drill replacing(String text, String replacement) {
        replacements.put(text, replacement);
        return this;
    }

    /** Plans to type the commands of these steps. */
    public Drill once(String... openings) {
        List.of(openings).forEach(opening -> actions.put(step(opening), () -> type(opening)));
        return this;
    }

    /** Plans to type the commands of these steps, and then to begin each again. */
    public Drill twice(String... openings) {
        for (String opening : openings) {
            actions.put(step(opening), () -> {
                type(opening);
                type(opening);
            });
        }
        return this;
    }

    /** Plans to type the commands of a step, if it has any, and then to act. */
    public Drill then(String opening, Runnable action) {
        ManualStep step = step(opening);
        actions.put(step, () -> {
            step.blocks().forEach(this::type);
            action.run();
        });
        return this;
    }

    /** Plans to leave out a step, as another procedure demands. */
    public Drill without(String opening) {
        actions.put(step(opening), () -> {});
        return this;
    }

    /** Runs the plan in the order of the manual. Fails at once if the manual has a step that is not in the plan. */
    public void run() {
        assertThat(steps.stream().filter(step -> !actions.containsKey(step)).map(ManualStep::text))
                .as("steps of the manual that this drill does not know")
                .isEmpty();
        for (ManualStep step : steps) {
            Timeline.print(step.text().lines().findFirst().orElseThrow());
            actions.getOrDefault(step, () -> {}).run();
        }
    }

    /** Types the commands of a step now, and requires their success. */
    public void type(String opening) {
        ManualStep step = step(opening);
        assertThat(step.blocks()).as("the commands of the step \"%s\"", opening).isNotEmpty();
        step.blocks().forEach(this::type);
    }

    private void type(ManualStep.Block block) {
        String commands = block.commands();
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            commands = commands.replace(replacement.getKey(), replacement.getValue());
        }
        for (DrillMachine machine : site.machinesAt(block.place())) {
            machine.type(
                    block.place().contains("its own --host")
                            ? commands.replaceAll("--host \\S+", "--host " + machine.address())
                            : commands);
        }
    }

    private ManualStep step(String opening) {
        List<ManualStep> found =
                steps.stream().filter(step -> step.text().startsWith(opening)).toList();
        assertThat(found).as("the steps that begin with \"%s\"", opening).hasSize(1);
        return found.get(0);
    }
}

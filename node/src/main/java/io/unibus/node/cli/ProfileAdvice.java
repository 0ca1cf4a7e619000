package io.unibus.node.cli;

import io.unibus.cli.options.NodeChoice;
import io.unibus.client.ProblemException;
import io.unibus.client.Profile;
import io.unibus.client.RevokedException;
import io.unibus.client.StateDirectory;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Names a command's profile after the failures that come of a profile that has outlived its bus. */
final class ProfileAdvice {
    private ProfileAdvice() {}

    static Optional<String> after(Exception failure, CommandSpec command) {
        if (failure instanceof UnreachableException) {
            return profileOf(command)
                    .map(profile -> name(profile)
                            + (profile.source().contains(".unibus-dev") ? ", whose node `unibus dev` starts" : ""));
        }
        Throwable refusal = failure instanceof RevokedException ? failure.getCause() : failure;
        boolean isOtherBus = refusal instanceof UntrustedNodeException
                || (refusal instanceof ProblemException problem && problem.hasCode("user-unknown"));
        return isOtherBus ? profileOf(command).map(ProfileAdvice::describe) : Optional.empty();
    }

    private static String name(Profile profile) {
        return "this command used the profile " + profile.source();
    }

    private static Optional<Profile> profileOf(CommandSpec spec) {
        return spec.userObject() instanceof NodeChoice choice
                ? choice.followedProfile()
                : spec.mixins().values().stream()
                        .flatMap(mixin -> profileOf(mixin).stream())
                        .findFirst();
    }

    private static String describe(Profile profile) {
        String removal = profile.source().equals(Profile.SECRET_VARIABLE)
                ? "unset that variable"
                : "move that file and "
                        + StateDirectory.pathBeside(profile.file()).getFileName() + " away";
        return name(profile) + ". If its bus was deleted and set up anew, " + removal + ", and join the new bus";
    }
}

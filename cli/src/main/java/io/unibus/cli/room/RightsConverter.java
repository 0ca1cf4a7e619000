package io.unibus.cli.room;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.MemberRights;
import picocli.CommandLine;

/** Reads a list of rights from the command line. */
public final class RightsConverter implements CommandLine.ITypeConverter<MemberRights> {
    /** The form of a list of rights, for the help. */
    public static final String FORM =
            "all, or a list of read, send, call, manage and serve, the last three also with :NAME, which in a queue must name read";

    @Override
    public MemberRights convert(String text) {
        try {
            return MemberRights.parse(text);
        } catch (MalformedException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }
}

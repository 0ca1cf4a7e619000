package io.unibus.client.internal.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** TLS that requires a certificate for a host, by the rules of HTTPS (RFC 2818), which jnats does not. */
public final class HostCheckedTls {
    /** Java tells a server only names with a dot by itself, but a proxy needs the others too, to choose its certificate. */
    private static final Pattern SINGLE_LABEL = Pattern.compile("(?i)(?!\\d+$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private HostCheckedTls() {}

    /** Returns the given certificates, or those of the Java platform, which take a tenth of a second to read. */
    public static SSLContext orOfPlatform(Optional<SSLContext> given) throws IOException {
        try {
            return given.isPresent() ? given.get() : SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new ConnectException("this Java has no TLS: " + e.getMessage());
        }
    }

    /** Begins TLS on a connection. The caller limits the time by closing that. */
    public static SSLSocket begin(SSLContext context, Socket plain, String host) throws IOException {
        String name = host.replace("[", "").replace("]", "");
        SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(plain, name, plain.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        if (SINGLE_LABEL.matcher(name).matches()) {
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }
}

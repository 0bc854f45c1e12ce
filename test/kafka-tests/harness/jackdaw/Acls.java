package jackdaw;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;

/** Stands in for Authorizer. */
record Acls(Node node) {
    /** A broker is asked if it allows that, because its log has an ACL before it enforces it. */
    List<AclBinding> acls(AclBindingFilter filter) {
        if (node.roles.contains("broker")) {
            DescribeAclsResponseData response = node.send(new DescribeAclsRequest.Builder(filter));
            if (response.errorCode() == Errors.NONE.code()) {
                return DescribeAclsResponse.aclBindings(response.resources());
            }
        }
        return node.metadata.getImage().acls().acls().values().stream()
                .map(StandardAcl::toBinding)
                .filter(filter::matches)
                .toList();
    }

    Object createAcls(Object context, List<AclBinding> acls) {
        var request =
                new CreateAclsRequestData()
                        .setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList());
        CreateAclsResponseData response =
                node.findBroker().send(new CreateAclsRequest.Builder(request));
        return response.results().stream()
                .map(result -> Errors.forCode(result.errorCode()))
                .map(
                        error ->
                                completedFuture(
                                        error == Errors.NONE
                                                ? AclCreateResult.SUCCESS
                                                : new AclCreateResult(error.exception())))
                .toList();
    }

    Object deleteAcls(Object context, List<AclBindingFilter> filters) {
        var request =
                new DeleteAclsRequestData()
                        .setFilters(
                                filters.stream().map(DeleteAclsRequest::deleteAclsFilter).toList());
        DeleteAclsResponseData response =
                node.findBroker().send(new DeleteAclsRequest.Builder(request));
        return response.filterResults().stream()
                .map(result -> completedFuture(toDeleteResult(result)))
                .toList();
    }

    /** Tests wait until every node has dropped the ACLs that the result lists. */
    private static AclDeleteResult toDeleteResult(DeleteAclsFilterResult result) {
        Errors error = Errors.forCode(result.errorCode());
        if (error != Errors.NONE) return new AclDeleteResult(error.exception());
        return new AclDeleteResult(
                result.matchingAcls().stream()
                        .map(DeleteAclsResponse::aclBinding)
                        .map(AclBindingDeleteResult::new)
                        .toList());
    }
}

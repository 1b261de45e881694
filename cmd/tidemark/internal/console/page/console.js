/* Built by make fix-console. Contains Preact (MIT). */
var M,Un,wr,he,Vt,yt,Gn,ht,Wn,Yt,Kt,zn,Je=Symbol.for("pv"),wt={},vt=[],vr=/^m(i|n|o|s|text|space)$/,Vn=Array.isArray,Kn=vt.
slice,Ne=Object.assign;function Re(e){e&&e.parentNode&&e.remove()}function _t(e,t,n,s,r){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Je,__v:r||
++Un,__i:-1,__u:0};return!r&&M.vnode&&M.vnode(i),i}function p(e){return e.children}function gt(e,t){this.props=e,this.context=t,this.__g=0}function Ce(e,t){if(t!=null){for(var n;t<
e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
Ce(e.__,e.__i+1)}function Jt(e){(8&e.__g||(e.__g|=8,he.push(e),yt++))&&Vt==M.debounceRendering||((Vt=M.debounceRendering)||
queueMicrotask)(Jn)}function Jn(){try{for(var e,t,n,s,r,i,a,c=1;he.length;)if(M.__k&&M.__k(),he.length>c&&he.sort(Gn),e=
he.shift(),c=he.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(n=Ne({constructor:Je},t)).__v=t.__v+1,M.vnode&&
M.vnode(n),Xt(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||Ce(t),32&t.__u,a),n.__v=t.__v,n.__.__k[n.__i]=n,Qn(i,n,a),
t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=null,n.__k.some(function(l){return l&&(n.__e=l.__e)})}finally{
(yt=he.length)&&(Vt||queueMicrotask)(Jn)}}function Yn(e,t,n,s,r,i,a,c,l,m,d){var f,h,u,y,B,P,I,E=s.__k||vt;for(Vn(t)||(t=
[t]),l=kr(n,t,E,l,P=t.length),f=0;f<P;f++)(u=n.__k[f])!=null&&(h=~u.__i&&E[u.__i]||wt,u.__i=f,I=Xt(e,u,h,r,i,a,c,l,m,d),
y=u.__e,(h.ref!=u.ref||8&h.__u)&&(h.ref&&Zt(h.ref,null,u,h),u.ref&&d.push(u.ref,u.__c||y,u)),B=B||y,!(4&u.__u)||u.__v&&l&&
l==h.__e&&typeof u.type=="function"?typeof u.type=="function"&&I!==void 0?l=I:y&&(l=y.nextSibling):l=Xn(u,l,e,!h.__v),h.
__&&(h.__=h.__e=null),u.__u&=-21);return n.__e=B,l}function kr(e,t,n,s,r){var i,a,c,l,m,d,f,h,u,y=n.length,B=y,P=0,I=0,E=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=E[i]=_t(null,a):Vn(a)?a=E[i]=_t(p,{children:a}):a.constructor===Je&&a.__b?a=E[i]=_t(a.type,a.props,a.key,a.ref,
a.__v):E[i]=a,l=i+P,a.__=e,a.__b=e.__b+1,c=null,~(m=a.__i=Sr(a,n,l,B))&&(B--,(c=n[m])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,m==
l-1?P--:m==l+1?P++:m!=l&&(m>l?P--:P++,I=1)):(~m||(r>y?P--:r<y&&P++),typeof a.type!="function"&&(a.__u|=4))):E[i]=null;if(I){
for(d=[],f=[],i=0;i<r;i++)if((a=E[i])&&16&a.__u){for(P=0,h=d.length;P<h;)d[u=P+h>>1]<a.__i?P=u+1:h=u;d[P]=a.__i,f[i]=P+1}
for(P=d.length;i--;)f[i]&&(f[i]==P?P--:E[i].__u|=4)}if(B)for(i=0;i<y;i++)!(c=n[i])||2&c.__u||(c.__e==s&&(s=Ce(c)),Qt(c,c));
return s}function Xn(e,t,n,s){var r,i,a,c,l;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Xn(a,t,n,!1));return t}for(t&&!t.parentNode&&(t=Ce(e))&&!t.parentNode&&(t=null),c=e.__e,l=
t;l&&l.nodeType==8;)l=l.nextSibling;for(c!=l&&(!s&&n.moveBefore&&c.parentNode?n.moveBefore(c,t):n.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function Sr(e,t,n,s){var r,i=e.key,a=e.type,c=t[n],l=c&&!(2&c.__u);if(c===null&&i==null||l&&i==c.key&&a==c.type)return n;
if(s>(l?1:0)){for(r=n-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=n+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function Hn(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}
function ft(e,t,n,s,r){var i,a;if(t=="style")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)n&&t in n||Hn(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||Hn(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(a=Kt[t]||(Kt[t]=Tr(t)),(e.__a||
(e.__a={}))[t]=Yt,i=t!=(t=t.replace(Wn,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),n?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function Tr(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[ht]==null)
t[ht]=Yt++;else if(t[ht]<this.__a[e])return;return n(M.event?M.event(t):t)}}}function Xt(e,t,n,s,r,i,a,c,l,m){var d,f,h,
u,y,B,P,I,E,G,q,Ie,Be,Dn,xe,jn,fe,Ae,ue=t.type;if(t.constructor!==Je)return null;128&n.__u&&(l=32&n.__u,d=n.__c.__z)&&(t.
__u|=l,f=i=[],d.nodeType==8?c=bt(d,i):i.push(d),c=i[0]||c),(d=M.__b)&&d(t);e:if(typeof ue=="function"){h=a.length;try{if(I=
t.props,E=(d=ue.prototype)&&d.render,G=(d=ue.contextType)&&s[d.__c],q=d?G?G.props.value:d.__:s,(u=n.__c)?(t.__c=u,2&u.__g&&
(u.__g|=1)):(E?t.__c=u=new ue(I,q):(t.__c=u=new gt(I,q),u.constructor=ue,u.render=Ar),G&&G.sub(u),u.state||(u.state={}),
u.__n=s,u.__g|=8,u.__h=[],u.__k=[]),E&&(u.__s||(u.__s=u.state),ue.getDerivedStateFromProps&&(u.__s==u.state&&(u.__s=Ne({},
u.__s)),Ne(u.__s,ue.getDerivedStateFromProps(I,u.__s)))),y=u.props,B=u.state,u.__v=t,n.__c){if(I!==y&&E&&!ue.getDerivedStateFromProps&&
u.componentWillReceiveProps&&u.componentWillReceiveProps(I,q),t.__v==n.__v&&!(8&u.__g)||!(4&u.__g)&&u.shouldComponentUpdate&&
u.shouldComponentUpdate(I,u.__s,q)===!1){t.__v!=n.__v&&(u.props=I,u.state=u.__s,u.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.
some(function(re){re&&(re.__=t)}),vt.push.apply(u.__h,u.__k),u.__k=[],u.__h.length&&a.push(u),c=Ce(n);break e}u.componentWillUpdate&&
u.componentWillUpdate(I,u.__s,q),E&&u.componentDidUpdate&&u.__h.push(function(){u.componentDidUpdate(y,B,P)})}else E&&!ue.
getDerivedStateFromProps&&u.componentWillMount&&u.componentWillMount(),E&&u.componentDidMount&&u.__h.push(u.componentDidMount);
u.context=q,u.props=I,u.__P=e,u.__g&=-5,Ie=M.__r,Be=E?1:25;do u.__g&=-9,Ie&&Ie(t),d=u.render(u.props,u.state=u.__s,u.context);while(8&
u.__g&&--Be);E&&(vt.push.apply(u.__h,u.__k),u.__k=[]),u.state=u.__s,u.getChildContext&&(s=Ne({},s,u.getChildContext())),
E&&n.__c&&u.getSnapshotBeforeUpdate&&(P=u.getSnapshotBeforeUpdate(y,B)),Dn=d&&d.type===p&&d.key==null?d.props.children:d,
I.__P&&(d=c,r=(e=I.__P).namespaceURI,l=i=null,n.props&&n.props.__P!=e&&(n.__k.some(function(re){re&&Qt(re,re)}),n.__k=null),
c=n.__k&&Ce(n,0)),c=Yn(e,Dn,t,n,s,r,i,a,c,l,m),I.__P&&(t.__e=null,c=d),t.__u&=-161,f&&f.some(Re),u.__h.length&&a.push(u),
1&u.__g&&(u.__g&=-4)}catch(re){if(a.length=h,t.__v=null,l||i)if(re&&re.then){if(t.__u|=128|l,i){for(~(fe=i.indexOf(c||void 0))||
(fe=i.length);(Ae=i[fe-1])&&Ae.nodeType==8;)fe--;for(;fe<i.length;fe++)if(Ae=i[fe])if(i[fe]=null,xe){if(Ae==jn)break}else{
if(Ae.nodeType!=8)break;Ae.data.startsWith("$s")&&(jn=bt(xe=Ae))}}if(!xe){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
xe=c}(d=bt(xe=t.__c.__z||(t.__c.__z=xe)))?(t.__e=xe,c=d):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Re);else t.__e=n.__e;
t.__k||(t.__k=n.__k||[]),t.__k.some(function(Fn){Fn&&(Fn.__=t)}),re&&re.then||Zn(t),(d=n.__c)&&d.__v!=t&&((t.__c=d).__v=
t),M.__e(re,t,n)}}else c=t.__e=xr(n.__e,t,n,s,r,i,a,l,m,e);return(d=M.diffed)&&d(t),c}function bt(e,t){if(e&&e.nodeType==
8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.
startsWith("/$s")&&!--n)return e}t&&t.push(e)}}function Zn(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Zn))}function Qn(e,t,n){
for(var s=0;s<n.length;)Zt(n[s++],n[s++],n[s++]);M.__c&&M.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){
i.call(r)})}catch(i){M.__e(i,r.__v)}})}function xr(e,t,n,s,r,i,a,c,l,m){var d,f,h,u,y,B,P,I,E=n.props||wt,G=t.props,q=t.
type;if(q=="svg"?r="http://www.w3.org/2000/svg":q=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.or\
g/1999/xhtml"),i){for(d=0;d<i.length;d++)if((y=i[d])&&(q?y.localName==q:y.nodeType==3)){e=y,i[d]=null;break}}if(!e){if(I=
m.ownerDocument||document,!q)return I.createTextNode(G);e=I.createElementNS(r,q,G.is?G:m),c&&(M.__m&&M.__m(t,i),c=!1),i=
null}if(q){if(m=q=="template"&&e.content||e,i=q=="textarea"&&G.defaultValue!=null?null:i&&Kn.call(m.childNodes),!c&&i)for(E=
{},d=0;d<e.attributes.length;d++)E[(y=e.attributes[d]).name]=y.value;for(d in E)y=E[d],d=="dangerouslySetInnerHTML"?h=y:
d=="children"||d in G||d=="value"&&"defaultValue"in G||d=="checked"&&"defaultChecked"in G||ft(e,d,null,y,r);for(d in G)y=
G[d],d=="children"?u=y:d=="dangerouslySetInnerHTML"?f=y:d=="value"?B=y:d=="checked"?P=y:c&&typeof y!="function"||E[d]===
y||ft(e,d,y,E[d],r);f?(c||h&&(f.__html==h.__html||f.__html==e.innerHTML)||(e.innerHTML=f.__html),t.__k=[]):(h&&(e.textContent=
""),(q=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&vr.test(q))&&(r="http://www.w3.org/1999/xhtml"),Yn(m,u,
t,n,s,r,i,a,i?i[0]:n.__k&&Ce(n,0),c,l),i&&i.some(Re)),c&&q!="textarea"||(d="value",q=="progress"&&B==null?e.removeAttribute(
d):B==null||B===e[d]&&(q!="progress"||B)||ft(e,d,B,E[d],r),d="checked",P!=null&&P!=e[d]&&ft(e,d,P,E[d],r))}else E===G||c&&
e.data==G||(e.data=G);return e}function Zt(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){M.__e(r,n)}}function Qt(e,t,n){var s,r,i,a;if(M.unmount&&
M.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||Zt(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
M.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&Qt(s[a],t,typeof e.type!="function"||n&&!e.props.__P);
n||((s=e.__c)&&(s=s.__z)&&(r=bt(s,i=[]))&&(s==e.__e&&i.some(Re),Re(r),Re(s)),Re(e.__e)),e.__e=e.__c=e.__=null}function Ar(e,t,n){
return this.constructor(e,n)}function eo(e,t){var n,s,r,i;M.__&&M.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&
e.__u)?null:t.__k,t.__k=_t(p,{children:[e]}),r=[],i=[],Xt(t,t.__k,s||wt,wt,t.namespaceURI,s?null:t.firstChild?Kn.call(t.
childNodes):null,r,s?s.__e:t.firstChild,n,i),Qn(r,t.__k,i),t.__k.props.children=null}function kt(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,Jt(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),n.children}
return t.__c="__cC"+zn++,t.__=e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}M={__e:function(e,t,n,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw yt=0,e}},Un=0,wr=function(e){return e!=null&&e.constructor===Je},
gt.prototype.setState=function(e,t){var n=this.__s;n&&n!=this.state||(n=this.__s=Ne({},this.state)),typeof e=="function"&&
(e=e(Ne({},n),this.props)),e&&(Ne(n,e),this.__v&&(t&&this.__k.push(t),Jt(this)))},gt.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),Jt(this))},gt.prototype.render=p,he=[],yt=0,Gn=function(e,t){return e.__v.__b-t.__v.
__b},ht=Symbol(),Wn=/(PointerCapture)$|Capture$/i,Yt=0,Kt={},zn=0;var co,Q,to,en=Object.is,St=0,lo=[],Tt=[],J=M,no=J.__r,oo=J.diffed,so=J.__c,ro=J.unmount;function Xe(e){var t=co++;J.__h&&
J.__h(Q,t,St||e),St=0;var n=Q.__H||(Q.__H={__:[],__h:[]});return n.__[t]||(n.__[t]={})}function A(e){return St=1,Rr(po,e)}
function Rr(e,t,n){var s,r=Xe(2);return r.t=e,r.__c||(r.__=[n?n(t):po(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);en(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=Q,Q.__f||(Q.__f=!0,Q.shouldComponentUpdate=(s=Q.shouldComponentUpdate,
function(i,a,c){var l=this.__H;if(!l)return!0;var m=!1,d=this.props!=i;if(l.__.some(function(h){h.__N&&(m=!0,en(h.__[0],
h.__N[0])||(d=!0))}),s){var f=s.call(this,i,a,c);return m?f||d:f}return!m||d}))),r.__}function oe(e,t){var n=Xe(3);!J.__s&&
nn(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,Q.__H.__h.push(n))}function mo(e,t){var n=Xe(4);!J.__s&&nn(n.__H,t)&&(n.__P=!1,n.__=
e,n.u=t,Q.__h.push(n))}function _e(e){return St=5,Nr(function(){return{current:e}},[])}function Nr(e,t){var n=Xe(7);return nn(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function ce(e){var t=Q.context[e.__c],n=Xe(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(Q)),t.props.value):e.__}function uo(e){for(var t,n=[],s=function(){try{Ye(t)}catch(r){e?J.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
n.push(t))}};t=Tt.shift();)s();Tt=n}function Cr(){var e;do for(uo(1);e=lo.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
Ye),t.__h.some(tn),t.__h=[]}catch(n){t.__h=[],J.__e(n,e.__v)}}while(Tt.length)}J.__k=uo,J.__r=function(e){no&&no(e);var t=e.
__c,n=t.__H;n&&(Q==t?t.__h=[]:(n.__h.some(Ye),n.__h.some(tn)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),Q=t,co=0},J.diffed=function(e){oo&&oo(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&ao(lo.push(t)),t.__H.__.some(
function(n){n.u&&(n.__H=n.u)})),Q=null},J.__c=function(e,t){t.some(function(n){try{n.__h.some(Ye),n.__h=n.__h.filter(function(s){
return!s.__||tn(s)})}catch(s){n.__h=[function(){throw s}]}}),so&&so(e,t)},J.unmount=function(e){ro&&ro(e);var t,n,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&
n.__c}r.__P=n,ao(Tt.push(r))}else Ye(r)}catch(i){t=i}}),s.__H=void 0,t&&J.__e(t,s.__v))};var io=typeof requestAnimationFrame==
"function";function Pr(e){var t=function(){clearTimeout(n),io&&cancelAnimationFrame(s),setTimeout(e)},n=setTimeout(t,35),
s=io&&requestAnimationFrame(t)}function ao(e){e!=1&&to==J.requestAnimationFrame||((to=J.requestAnimationFrame)||Pr)(Cr)}
function Ye(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function tn(e){e.__c=e.__()}function nn(e,t){return!e||
e.length!=t.length||t.some(function(n,s){return!en(n,e[s])})}function po(e,t){return typeof t=="function"?t(e):t}var N=await(await fetch("settings.json")).json();N.nodes=N.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Pe=e=>N.node_addresses?.[N.nodes.indexOf(e)]??location.host,De={on:!1},$r=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,
pe={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},Er=["OVERLOADED","NO_LEADER","\
NOT_LEADER","STOPPING","DISK_FULL","ARCHIVE_UNAVAILABLE"],O=class extends Error{constructor(n,s,r=""){super(n);this.status=
s;this.reason=r}status;reason;get transient(){return this.status===0||this.status===429||this.status>=500&&this.status!==
501}get uncertain(){return this.transient&&!Er.includes(this.reason)}},qe=class extends O{constructor(){super("tidemark \
console does not answer",0)}};function Or(e=[]){let t=atob(e.find(({type:n})=>n==="google.rpc.ErrorInfo")?.value??"");return t[0]===
`
`?t.slice(2,2+t.charCodeAt(1)):""}var Mr=15e3;async function ge(e,t,n){let s=new Headers(t&&{"Content-Type":"application\
/json"});s.set("Tidemark-Accept","withheld"),pe.get()&&s.set("Authorization","Bearer "+pe.get());let r,i;try{r=await fetch(
e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([n,AbortSignal.timeout(
Mr)])}),i=await r.text()}catch(l){throw l instanceof TypeError&&N.node_addresses&&e.startsWith("/")?new qe:new O("the se\
rver does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused"));let a=r.
headers.get("Content-Type")??"",c="";if(a.includes("json")){let{message:l,detail:m,details:d}=JSON.parse(i);c=Or(d),i=l??
m??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new O(i.trim(),
r.status,c)}var Ze=0,fo=[];function ho(e,t){Ze=N.nodes.indexOf(e),fo=t}function Lr(e){let t=N.nodes.map((n,s)=>(e+1+s)%N.
nodes.length);return t.find(n=>!fo.includes(N.nodes[n]))??t[0]}async function on(e,t,n){let s=Ze;try{return JSON.parse(await ge(
N.nodes[s]+e,t,n))}catch(r){throw r instanceof O&&r.transient&&!n.aborted&&(Ze=Lr(s),dispatchEvent(new Event("failed"))),
r}}async function g(e,t,n,s){let r="/tidemark.v1."+e;return De.on&&$r.test(e)&&(t={...t,consistency:{local:{}}}),s===void 0?
on(r,t,n):JSON.parse(await ge(s+r,t,n))}var Ir=500;async function _o(e,t,n){let[s,r]=[new AbortController,Ze],i=AbortSignal.
any([n,s.signal]),a=N.nodes.map(async(l,m)=>{m&&await new Promise(h=>setTimeout(h,m*Ir)),i.throwIfAborted();let d=(r+m)%
N.nodes.length,f=g(e,t,i,N.nodes[d]);return await f.catch(h=>{if(h instanceof O&&h.transient)throw h}),m&&(Ze=d),{answer:f}}),
{answer:c}=await Promise.any(a).catch(({errors:l})=>Promise.reject(l[0]));return s.abort(),c}var je=(...e)=>t=>{if(!(t instanceof
O&&e.includes(t.status)))throw t};var Br=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),_=e=>BigInt(e).toLocaleString("en"),$=(e,t)=>`${_(e)} ${t}${Number(
e)===1?"":"s"}`,be=e=>Number.isFinite(e)?Br.format(e):"\u2013",sn=["B","KiB","MiB","GiB","TiB","PiB"];function j(e){let[
t,n]=[Number(e),0];for(;t>=1e3&&n<5;n++)t/=1024;return Number.isFinite(t)?`${be(t)} ${sn[n]}`:"\u2013"}function R(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${be(t/s[0])} ${s[1]}`:`${be(Math.round(t*1e5)/100)} ms`}var ye=e=>Array.from(atob(e),t=>t.
charCodeAt(0).toString(16).padStart(2,"0")).join("");function C(...e){let t=n=>/^[\w@%+=:,./-]+$/.test(n)?n:`'${n.replaceAll(
"'","'\\''")}'`;return["tidemark",...e.filter(n=>typeof n=="string").map(t)].join(" ")}function $e(e,t,n=!1){let s={...t};for(let[r,{label:i,required:a,parse:c}]of Object.entries(e)){let l=t[r]?.trim();try{if(!c)
continue;if(!l&&a)throw new Error("it is empty");s[r]=l?c(l):void 0}catch(m){if(!n)throw new Error(`\u201C${i}\u201D: ${m.
message}`,{cause:m})}}return s}function xt(e,t){if(!(t instanceof O)||t.reason!=="INVALID_ARGUMENT")return t;let n=new Map(
Object.entries(e).map(([r,{api:i=r,label:a}])=>[i,`\u201C${a}\u201D`])),s=t.message.replace(/"(?:[^"\\]|\\.)*"|^[\w.]+|\w+_\w+| \(--[\w-]+\)/g,
r=>r[0]===" "?"":r[0]==='"'?r:n.get(r.split(".").at(-1))??r);return new O(s,t.status,t.reason)}var rn=e=>e.replace(/(?<![\d,.])\d{1,3}(,\d{3})+(?![\d,])/g,
t=>t.replaceAll(",",""));function Fe(e){let t=rn(e);if(!/^\d+$/.test(t))throw new Error(`${e} is not a whole number such\
 as 1,000`);if(BigInt(t)>=2n**63n)throw new Error(`${e} is too large`);return String(BigInt(t))}var At=e=>Fe(e.replace(/^#(?=\d)/,
""));function bo(e){let[,t,n=""]=/^(\d*\.?\d+) *(\w*)$/.exec(rn(e))??[],s=sn.indexOf(n||"B");if(!t||s<0)throw new Error(
`${e} is not a number of bytes, or a size such as 1 GiB`);return Fe(s?String(BigInt(Math.ceil(Number(t)*1024**s))):t)}var yo={
ms:.001,s:1,m:60,h:3600,d:86400,w:7*86400,y:365*86400},wo=/(\d*\.?\d+)(ms|[smhdwy])/g;function Rt(e){let t=rn(e).replace(
/(?<!\d)\s+|\s+(?![\d\s])/g,"").replace(/min$/,"m0s").replace(/^[\d.]+$/,"$&h");if(t.replace(wo,""))throw new Error(`${e}\
 is not a number of hours, or a duration such as 30d`);if(!(parseFloat(Qe(t))<=290*yo.y))throw new Error(`${e} is longer\
 than 290 years`);return t}function Qe(e){let t=0;for(let[,n,s]of e.matchAll(wo))t+=Number(n)*yo[s];return`${Math.round(
t*1e3)/1e3}s`}function vo(e){if(!e)return"";let t=[[86400,"d"],[3600,"h"],[60,"min"]].find(([n])=>parseFloat(e)%n===0);return t?
parseFloat(e)/t[0]+t[1]:e}var go=["read","tail","append","append-as","ack","ack-any","revise","trim","delete","recipient\
s","policy","import","changes","backup","audit","member","admin","inspect","sign-out","erase-user","moderate"];function Nt(e){
let t=e.match(/[^\s,]+/g)??[e],n=t.find(s=>!go.includes(s));if(n)throw new Error(`there is no such verb as ${n}. The ver\
bs are ${go.join(", ")}`);return t.join()}function F(e,t={}){let n=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${n.size?"?"+n:""}`}function ko(e){
let[,t,n]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:t||"overview",params:Object.fromEntries(new URLSearchParams(n))}}
function So(e){let[t,n]=[e,location.hash].map(ko).map(({page:s,params:r})=>F(s,Object.fromEntries(Object.entries(r).sort())));
return t===n}function H(e,t){So(F(e,t))?dispatchEvent(new Event("again")):location.hash=F(e,t)}var Ct=kt(0);function To(){
let[[e,t],[n,s]]=[A(location.hash),A(0)];return oe(()=>{let r=new AbortController,{signal:i}=r,[a,c]=[()=>t(location.hash),
()=>s(l=>l+1)];return a(),addEventListener("hashchange",a,{signal:i}),addEventListener("again",c,{signal:i}),addEventListener(
"click",({target:l})=>{let m=l.closest("a")?.getAttribute("href");m?.startsWith("#/")&&So(m)&&c()},{signal:i}),()=>r.abort()},
[]),{...ko(e),round:n}}var qr=Symbol.for("pv"),Dr=0;function o(e,t,n,s,r,i){t||(t={});var a,c,l=t;if("ref"in l&&typeof e!="function")for(c in l={},t)c=="ref"?a=t[c]:l[c]=t[c];
var m={type:e,props:l,key:n,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:qr,__v:--Dr,__i:-1,__u:0};return(r||
i)&&(m.__source=r,m.__self=i),M.vnode&&M.vnode(m),m}var U=50,w=e=>o("span",{class:`badge ${e.tone??""}`,children:e.children}),T=e=>o("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children});function x({of:e,millis:t}){if(!e)return o(p,{children:"\u2013"});let n=new Date(
e).toISOString().slice(0,t?23:19).replace("T"," ");return o("time",{dateTime:e,title:e,children:[n," UTC"]})}var W=({id:e})=>o(
"a",{href:F("timeline",{id:e}),children:e}),se=e=>o("a",{href:F("message",{timeline:e.timeline,seq:e.seq}),children:e.children??
`#${e.seq}`}),Y=({alert:e})=>o("a",{href:F("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to d\
o"}),b=e=>o("section",{"aria-label":e.title,children:[o("div",{class:"row heading",children:[o("h2",{children:e.title}),
o("div",{class:"row",children:e.tools})]}),e.children]}),X=e=>o("button",{type:"button","aria-pressed":e.on,onClick:()=>e.
set(!e.on),children:e.children}),ee=({of:e})=>o("dl",{children:Object.entries(e).map(([t,n])=>n?o(p,{children:[o("dt",{children:t}),
o("dd",{children:n})]},t):null)}),xo=o("a",{href:F("archive"),children:"See the archive"}),jr=new Map([["ARCHIVE_UNAVAIL\
ABLE",o(p,{children:["Only archived messages are out of reach. ",xo]})],["ARCHIVE_DAMAGED",o(p,{children:["These message\
s were not trimmed, and the nodes' own data is intact. ",xo]})],["OVERLOADED",o(p,{children:["The node is up, and refuse\
s some calls. ",o(Y,{alert:"TidemarkCallsRefused"})]})]]);function S({of:{data:e,error:t},children:n}){let s=t instanceof
O?t:void 0,r=jr.get(s?.reason??"");return o(p,{children:[t&&o(T,{tone:s?.status===403?"warn":"bad",children:[t.message,s?.
transient&&". Trying again",e!==void 0&&". What follows is the last answer",".",r&&o(p,{children:[" ",r]})]}),e!==void 0?
n(e):!t&&o("p",{class:"soft","aria-busy":"true",children:"Loading\u2026"})]})}function k({name:e,rows:t,columns:n,empty:s="\
None.",id:r}){if(!t.length)return o("p",{class:"soft",children:s});let i=Object.entries(n);return o("div",{class:"scroll",
role:"group","aria-label":e,tabIndex:0,children:o("table",{"aria-label":e,children:[o("thead",{children:o("tr",{children:i.
map(([a])=>o("th",{scope:"col",children:a}))})}),o("tbody",{children:t.map((a,c)=>o("tr",{children:i.map(([l,m])=>o("td",
{"data-label":l,children:o("div",{children:m(a)})}))},r?.(a)??c))})]})})}function z(...e){let t=JSON.stringify(e),[n,s]=A(
{key:t,tokens:[]}),r=n.key===t?n.tokens:[],i=a=>(a||r.length>0)&&o("div",{class:"row",children:[o("button",{disabled:!r.
length,onClick:()=>s({key:t,tokens:r.slice(0,-1)}),children:"Previous"}),o("button",{disabled:!a,onClick:()=>s({key:t,tokens:[
...r,a]}),children:"Next"}),o("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??
"",buttons:i}}var an=e=>Object.fromEntries(new FormData(e));function Fr(e,t){e.elements.namedItem(t).value=""}var cn=({fields:e,
values:t={},readOnly:n})=>o(p,{children:Object.entries(e).map(([s,{label:r,hint:i,options:a,excludes:c,...l}])=>o("label",
{children:[r,a?o("select",{name:s,disabled:n,children:a.map(m=>o("option",{selected:m===t[s],children:m}))}):o("input",{
name:s,defaultValue:t[s],placeholder:i,required:l.required,readOnly:n,type:l.type,autocomplete:"off",autocapitalize:"off",
spellcheck:!1,onInput:({currentTarget:m})=>c&&Fr(m.form,c)})]},s+t[s]))});function Ao({label:e,of:t}){let[n,s]=A("");return o(
"div",{class:"row secret",children:[o("label",{children:[e,o("input",{readOnly:!0,value:t,onFocus:({currentTarget:i})=>i.
select()})]}),o("button",{type:"button",onClick:()=>navigator.clipboard.writeText(t).then(()=>s("Copied."),()=>s("The br\
owser refuses. Select the text, and copy it.")),children:"Copy"}),o("span",{class:"soft",role:"status",children:n})]})}var K=e=>o(
"form",{class:"row",onSubmit:t=>(t.preventDefault(),e.send(an(t.currentTarget))),children:[o(cn,{fields:e.fields,values:e.
values}),o("button",{class:"primary",children:e.button})]});var le=kt(null),te=e=>ce(le).caller.verbs.includes(e);function L({verb:e,label:t,...n}){let{caller:s,ask:r}=ce(le);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${n.title}`,a=n.final?"final":void 0;return o("button",{class:a,"aria-l\
abel":i,onClick:()=>r(n),children:t??n.title})}var Hr=(e,t)=>t&&e instanceof O&&e.uncertain?`The outcome is unknown: ${e.
message}. Look before you repeat it.`:`Failed: ${e.message}.`;function Ro({action:e,closed:t}){let n=_e(null),[s]=A(()=>new AbortController),
[r,i]=A(e.values??{}),[a,c]=A(),[l,m]=A(),{fields:d={},harmless:f}=e,[h,u]=[a?.tone==="",a?.tone==="good"&&!f];mo(()=>n.
current.showModal(),[]),oe(()=>{a&&n.current.scrollTo(0,n.current.scrollHeight)},[a?.tone]),oe(()=>()=>s.abort(),[]);async function y(P){
if(P.preventDefault(),h||u)return;let I=f?"":" Closing this does not undo what was sent.",E=q=>c({tone:"",text:q+I});E("\
Waiting for the cluster.");let G=!1;try{let q=$e(d,r),Ie=l===r?"":await e.check?.(s.signal,q);if(Ie)return m(r),c({tone:"\
warn",text:`${Ie} Nothing is changed yet. Confirm again to go on.`});G=!f;let Be=await e.run(s.signal,q,E);c({tone:"good",
...typeof Be=="string"?{text:Be}:Be})}catch(q){c({tone:"bad",text:Hr(xt(d,q),G)})}dispatchEvent(new Event("acted"))}function B(P){
i(an(P)),c(void 0)}return o("dialog",{ref:n,"aria-labelledby":"action","aria-describedby":"effect",onClose:t,children:o(
"form",{onSubmit:y,onInput:P=>B(P.currentTarget),children:[o("h2",{id:"action",children:e.title}),o("p",{id:"effect",children:e.
effect}),o("div",{class:"fields",children:o(cn,{fields:d,values:e.values,readOnly:h||u})}),o("h3",{children:"On the comm\
and line"}),o("pre",{children:e.command($e(d,r,!0))}),o("div",{"aria-live":"polite",children:a&&o(T,{tone:a.tone,children:a.
text})}),a?.more,o("div",{class:"row",children:[o("button",{type:"button",onClick:()=>n.current.close(),children:a?"Clos\
e":"Cancel"}),e.run&&o("button",{class:e.final?"primary final":"primary","aria-disabled":h||u,children:"Confirm"})]})]})})}var D=3e3;async function et(e,t){for(e&&await new Promise(n=>setTimeout(n,e));document.hidden;)await new Promise(n=>document.
addEventListener("visibilitychange",n,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function v(e,t=[],n=0){let s=JSON.
stringify([t,ce(Ct)]),[r,i]=A({}),[a,c]=A(0);return oe(()=>{let l=new AbortController,{signal:m}=l;addEventListener("act\
ed",()=>c(a+1),{signal:m});let d=r.key===s?r.data:void 0;return(async()=>{for(let f=0;;){await et(f,m);let h;if(await e(
m,d).then(u=>d=u,u=>h=u),m.aborted||(i({key:s,data:d,error:h}),f=h?h instanceof O&&h.transient?D:0:n,!f))return}})(),()=>l.
abort()},[s,n,a]),r.key===s?r:{}}function He(e,t,n,s=[]){let{data:r,error:i}=v(async a=>n(a,$e(e,t)),[t,s]);return{data:r,
error:i&&xt(e,i)}}var tt=class extends Error{constructor(n,s,r){super(s,r);this.reason=n}reason;name="DeviceError"};var No={};function ln(e,t,n){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new tt("UNSUPPORTED",`${s}There is no ${t} here: ${n}`)}function Ur(e,t,n){if(e?.byteLength===t)return new Uint8Array(
e);throw new tt("INVALID_ARGUMENT",`${n} of setCryptography must return ${t} bytes`)}async function dn(e){if(No.sha256)return Ur(await No.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let n=ln(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await n.digest("SHA-256",e))}var Gr;var we=e=>(Gr??=new(ln(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function ve(e){let t="";for(let n of typeof e==
"string"?we(e):e)t+=String.fromCharCode(n);return btoa(t)}function Pt(e=""){let t=atob(e),n=new Uint8Array(t.length);for(let s=0;s<
n.length;s++)n[s]=t.charCodeAt(s);return n}function Co(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function Ee(e){let[t="",n=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(n.padEnd(
9,"0").slice(0,9))}function $t(e,t){for(let n=0,s=Math.min(e.length,t.length);n<s;n++)if(e.charCodeAt(n)!==t.charCodeAt(n))return e.codePointAt(
n)-t.codePointAt(n);return e.length-t.length}var $o=e=>ve(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),Ue=()=>$o(crypto.getRandomValues(new Uint8Array(
32))),mn=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",we(e))),Eo={client_id:N.oidc_client_id,redirect_uri:location.
origin+location.pathname,...N.oidc_resource&&{resource:N.oidc_resource}};async function Oo(e,t){let{origin:n}=new URL(e);
if(![location.href,N.oidc_issuer,...N.oidc_origins??[],...N.search_urls??[]].some(i=>new URL(i).origin===n))throw new Error(
`the provider has an endpoint at ${n}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${n}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function Mo(){let e=await Oo(N.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==N.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function Lo(){let e={state:Ue(),verifier:Ue(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await Mo()).authorization_endpoint),n={...Eo,response_type:"\
code",scope:N.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:$o(await mn(e.verifier)),code_challenge_method:"\
S256",...N.oidc_audience&&{audience:N.oidc_audience}};for(let[s,r]of Object.entries(n))t.searchParams.set(s,r);location.
assign(t)}var Po=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function Io(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let n=e.get("code");if(!n)throw Po(
Object.fromEntries(e));let s=new URLSearchParams({...Eo,grant_type:"authorization_code",code:n});s.set("code_verifier",t.
verifier);let r=await Oo((await Mo()).token_endpoint,{method:"POST",body:s}),i=N.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw Po(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");pe.set(i)}function Bo(e,t){let n=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,l])=>[c,l]);n.has(s)||n.set(s,[]),n.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return n}var nt=e=>e.reduce((t,n)=>t+n,0),ke=(e,t)=>e?.get(t)?.map(n=>n.
value)??[],ot=(e,t)=>e?.has(t)?nt(ke(e,t)):NaN,Oe=({from:e,to:t},n)=>Math.max(0,nt(ke(t,n))-nt(ke(e,n)));function st(e,t){
let n=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:l}of i.get(t+"_bucket")??[]){
let m=c.le==="+Inf"?1/0:Number(c.le);n.set(m,(n.get(m)??0)+a*l)}return Et(.99,[...n].sort(([s],[r])=>s-r))}function Et(e,t){
let n=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of n>0?t:[]){if(a>=n)return i===1/0?s:s+(i-s)*(n-r)/(a-r);[s,r]=[i,a]}
return NaN}var Se=e=>e.role==="MEMBER_ROLE_VOTER",rt=(e,t)=>Date.parse(t.cluster_time??"")>Date.parse(e.due_at??""),it=5*6e4,un=5e3,
qo=e=>"name of "+Pe(e);function Wr(e){let t=e.filter(i=>!i.name),s=(V(e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),
r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;for(let i of t)i.name=r??Pe(i.path)}var Ot=({name:e,path:t})=>e===
Pe(t)?e:`${e} (${Pe(t)})`,pn=({status:e,error:t})=>!e&&!(t instanceof O&&t.reason),Ge=e=>e.every(pn)?"No node answers":"\
No node gives its status";async function zr(e,t,n){let s={path:e,name:sessionStorage.getItem(qo(e))??""};try{s.status=await g(
"ClusterService/Status",{},t,e),s.name=s.status.node_id,sessionStorage.setItem(qo(e),s.name),s.metrics=n&&Bo(await ge(e+
"/metrics",void 0,t),n)}catch(r){s.error=r}return s}async function de(e,t){let n=AbortSignal.any([e,AbortSignal.timeout(
un)]),s=await Promise.all(N.nodes.map(a=>zr(a,n,t)));if(s.every(a=>a.error instanceof qe))throw new qe;Wr(s);let r=V(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&ho(s.find(a=>a.status===r).path,i),s}function V(e){let t=n=>2*Number(n.
term)+ +(n.role==="leader");return e.flatMap(n=>n.status??[]).sort((n,s)=>t(s)-t(n))[0]}function Mt(e,t){let n=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(n)),[i,a]=[r?.nodes[t].metrics,n.nodes[t].metrics];
return i&&a&&r!==n?[{from:i,to:a,seconds:(n.millis-r.millis)/1e3}]:[]}function Vr({ended:e,readLocally:t}){let n=v(i=>de(i),[],D).data,s=n&&V(n);if(oe(()=>{s?.leader_id&&e()},[s]),!n||s?.leader_id)
return null;if(!s)return o(T,{tone:"bad",children:[Ge(n),". ",o(Y,{alert:"TidemarkNodeDown"})]});let r=s.members.filter(
i=>!i.reachable).map(i=>i.node_id).join(", ");return o(T,{tone:"bad",children:["The cluster has no leader, so writes and\
 up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,o(Y,{alert:"TidemarkNoLeader"})," ",o("button",{onClick:t,
children:["Read what ",s.node_id," has"]})]})}function Do({quiet:e}){let[t,n]=A(!1),[s,r]=A(De.on);oe(()=>{let a=()=>n(!0);
return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){De.on=a,r(a),dispatchEvent(new Event(
"acted"))}return e?null:s?o(T,{tone:"warn",children:["Reads are local: they show what one node has, and may lack acknowl\
edged writes."," ",o("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?o(Vr,{ended:()=>n(!1),readLocally:()=>i(
!0)}):null}var jo=["reader","writer","moderator"],Fo="PARTICIPANT_ROLE_",We=e=>e.slice(Fo.length).toLowerCase(),Ho=e=>Fo+e.toUpperCase(),
Uo=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),Go=(e,t)=>!e.verbs.includes(t)&&e.participant_verbs.
includes(t);function ze(e,t){return t==="moderate"&&e.verbs.includes("revise")&&e.verbs.includes("append-as")?!0:Go(e,t)?
!!e.participant&&Uo(e.participant.role,t):e.verbs.includes(t)}function Wo(e,t,n,s){if(!Go(e,n))return"";if(!e.participant)
return`Only participants have ${n}, and ${t} is no participant of ${s}.`;let{role:r,first_seq_id:i}=e.participant,a=Uo(r,
n)?`sees it from #${_(i)} on`:`that role lacks ${n}`;return`${t} is a ${We(r)} in ${s}, and ${a}.`}var fn={Subject:e=>e.subject,Effect:e=>o(w,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>o(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&o(w,{children:"for \
participants"}),e.as_user&&o(w,{children:"as the named user"})]})};function Kr(e,t,n,s){if(e.participants&&(!s||s.startsWith(
"_")))return!1;let r=e.scope.split("{sub}").join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.
startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.
includes(n)&&(e.deny||!a)||n==="inspect"&&e.deny&&e.verbs.includes("read")||n==="moderate"&&(e.verbs.includes("revise")||
e.verbs.includes("append-as"))?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function Jr(e,t){let n=async(i,a)=>(await g(
"AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await n("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(
i=>"role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>n("ACCESS_KIND_GRANTS",i)))).
flat().map(i=>i.grant)}var Yr=["sign-out","erase-user"],zo={principal:{label:"Can principal",hint:"you"},verb:{label:"do\
 verb",hint:"read",required:!0,parse:Nt},timeline:{label:"on timeline",hint:"the whole cluster"}};function Xr({params:e}){
let[t,{caller:n}]=[te("admin"),ce(le)],{principal:s,timeline:r=""}=e,i=s??n.principal,a=He(zo,e,async(c,{verb:l})=>{let m=l.
split(","),d=m.find(h=>Yr.includes(h));if(d)throw new Error(`${d} is about users, and not about timelines. The list of g\
rants shows who has it`);let f=await g("AccessService/Can",{principal:s,timeline:r},c);return{verbs:m,decision:f,grants:t&&
!i.startsWith("_")?await Jr(i,c):void 0}});return o(S,{of:a,children:({verbs:c,decision:l,grants:m})=>o(p,{children:[c.map(
d=>{let f=ze(l,d);return o(T,{tone:f?"good":"warn",children:[f?"Yes":"No",": ",i," ",f?"has":"lacks"," ",d," on ",r||"th\
e cluster","."," ",Wo(l,i,d,r)]})}),m?o(k,{name:"Reasons",rows:m.filter(d=>c.some(f=>Kr(d,i,f,r))),columns:fn,empty:"No \
grant applies."}):o("p",{class:"soft",children:"Only an admin sees the grants behind this."}),o("p",{class:"soft",children:"\
Everything is denied unless a grant allows it. A grant that denies wins, even over admin."}),o("pre",{children:C("can",c.
join(),r||!1,s&&`--principal=${s}`)})]})})}var Vo=({params:e})=>o(b,{title:"Who may do what, and why",children:[o(K,{fields:zo,
values:e,button:"Ask",send:t=>H("access",t)}),e.verb&&o(Xr,{params:e})]});async function It(e,t){let{unconfirmed_members:n}=await g("AccessService/ChangeAccess",e,t);return n.length?`It is in fo\
rce, but not yet on ${n.join(", ")}.`:"It is in force on all members."}function Lt(e){let{token:t,buttons:n}=z(),s=v(r=>g(
"AccessService/ListAccess",{kind:e.kind,page_size:U,page_token:t},r),[t]);return o(b,{title:e.title,tools:e.tools,children:[
o(S,{of:s,children:({records:r})=>o(k,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),n(s.data?.next_page_token)]})}
var Yo="only for participants",Xo="as the named user",Ko=e=>e.holds===Yo,Jo=e=>e.holds===Xo||void 0,Zr=o(L,{title:"Grant\
 verbs",effect:"The subject is a principal, or role:NAME. For the whole cluster use the command line.",fields:{subject:{
label:"Subject",required:!0},verbs:{label:"Verbs",hint:"read,tail",required:!0,parse:Nt},scope:{label:"Scope",hint:"conv\
/",required:!0},holds:{label:"Holds",options:["in the whole scope",Yo,Xo]}},command:e=>C("grant",e.subject||"SUBJECT",e.
verbs||"VERBS",e.scope||"SCOPE",Ko(e)&&"--participants",Jo(e)&&"--as-user"),run:(e,t)=>It({grant:{subject:t.subject,verbs:t.
verbs?.split(","),scope:t.scope,participants:Ko(t),as_user:Jo(t)}},e)}),Qr=e=>o(L,{label:"Revoke",title:`Revoke ${e.verbs.
join(", ")} of ${e.subject}`,effect:e.deny?"What other grants allow is then allowed again.":"Streams that depend on it e\
nd.",command:()=>C("revoke",e.subject,e.verbs.join(),e.scope||"--everywhere",e.exact&&"--exact",e.deny&&"--deny",e.participants&&
"--participants",e.as_user&&"--as-user"),run:t=>It({revoke:e},t)}),ei=o(L,{title:"Create a key",effect:"This page makes \
the key, and shows it once. The cluster gets only its hash.",fields:{name:{label:"Name",required:!0},principal:{label:"P\
rincipal",required:!0},lifetime:{label:"Lifetime in hours",hint:"2160, or 90d",required:!0,parse:Rt}},command:e=>C("key",
"create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,`--lifetime=${e.lifetime||"DURATION"}`),run:async(e,{name:t,
principal:n,lifetime:s})=>{if(!isSecureContext)throw new Error("the browser computes hashes only with https, or on local\
host");let r="tmk_"+Ue(),i={name:t,principal:n,lifetime:Qe(s),hash:ve(await mn(r))};return{text:await It({create_key:i},
e),more:o(Ao,{label:"The key",of:r})}}}),ti=({params:e})=>o(p,{children:[o(Vo,{params:e}),te("admin")?o(p,{children:[o(Lt,
{title:"Grants",kind:"ACCESS_KIND_GRANTS",field:"grant",tools:Zr,columns:{...fn,Actions:Qr}}),o(Lt,{title:"Keys",kind:"A\
CCESS_KIND_KEYS",field:"key",tools:ei,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>o(x,{of:t.issued_at}),Expires:t=>t.
expires_at?o(x,{of:t.expires_at}):"never",Actions:({name:t})=>o(L,{label:"Revoke",title:`Revoke the key ${t}`,effect:"It\
 stops working, and its streams end.",command:()=>C("key","revoke",t),run:n=>It({revoke_key:t},n)})}}),o("div",{class:"c\
olumns",children:[o(Lt,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignment",columns:{Principal:t=>t.
principal,Role:t=>t.role}}),o(Lt,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",field:"revocation",columns:{
Principal:t=>t.principal,"Issued up to":t=>o(x,{of:t.not_before})}})]})]}):o("p",{class:"soft",children:"The lists of ke\
ys and grants need the verb admin."})]}),Zo=({params:e})=>ce(le).caller.method!=="anonymous"?o(ti,{params:e}):o(b,{title:"\
You have not signed in",children:[o("p",{children:["Keys and grants need a cluster with certificates, and a principal. S\
ee ",o("code",{children:"docs/operate/security.md"}),"."]}),o("div",{children:o("button",{onClick:()=>dispatchEvent(new Event(
"refused")),children:"Sign in"})})]});async function ni(e){let t=AbortSignal.any([e,AbortSignal.timeout(un)]),n=await Promise.allSettled(N.nodes.map(c=>g("Arc\
hiveService/GetArchiveStatus",{},t,c))),s=n.flatMap(c=>c.status==="fulfilled"?[c.value]:[]),r=n.flatMap(c=>c.status==="r\
ejected"?[c.reason]:[]),i=s.find(({node:c})=>c?.leader)??s[0];if(!i)throw r[0];let a=n.flatMap((c,l)=>c.status==="fulfil\
led"?[]:[`The node at ${Pe(N.nodes[l])} is missing here: ${c.reason.message}.`]);return{status:i,nodes:s.flatMap(({node:c})=>c??
[]),errors:a}}var Qo=e=>e.runs!=="0"||e.garbage_objects!=="0"||e.policies>0;function es({garbage_since:e},t){return(Date.
parse(t.cluster_time??"")-Date.parse(e??""))/1e3>parseFloat(t.node?.grace??"")+3600}function oi({status:e,nodes:t}){let n=[];
for(let{node_id:s,configured:r,failing_since:i,failure:a,damaged_reads:c}of t)if(!r&&Qo(e)?n.push([`${s} was started wit\
hout --archive.`,"TidemarkArchiveFails"]):i&&n.push([`The archive fails for ${s}${a&&": "+a}.`,"TidemarkArchiveFails"]),
c!=="0"){let l=$(c,"read");n.push([`Since its start, ${s} has met a lost or damaged object in ${l}.`,"TidemarkArchiveDam\
aged"])}return e.owners.some(s=>es(s,e))&&n.push(["Garbage is overdue. It may hold text that was removed.","TidemarkArch\
iveGarbageOverdue"]),n}function si({status:e,nodes:t,errors:n}){let s=oi({status:e,nodes:t,errors:n}),r=new Set(t.map(i=>i.
location).filter(Boolean));return o(p,{children:[s.map(([i,a])=>o(T,{tone:"bad",children:[i," ",o(Y,{alert:a})]})),r.size>
1&&o(T,{tone:"warn",children:"The nodes have different locations. They must lead to one place."}),n.map(i=>o(T,{tone:"wa\
rn",children:i})),o(b,{title:"Contents",children:o(ee,{of:{Location:r.size>0&&o("code",{children:[...r].join(", ")}),Entries:_(
e.entries),Objects:`${_(e.runs)}, with ${j(e.stored_bytes)}`,Garbage:$(e.garbage_objects,"object"),"Policies that archiv\
e":o("a",{href:F("policies"),children:e.policies||"none"}),"Timelines that wait":e.node?.leader&&_(e.node.waiting_timelines)}})})]})}
var ri={Node:e=>o(p,{children:[e.node_id," ",e.leader&&o(w,{children:"leader"})]}),Archive:e=>e.configured?e.failing_since?
o(p,{children:[o(w,{tone:"bad",children:"fails"})," since ",o(x,{of:e.failing_since})]}):o(w,{tone:"good",children:"no f\
ailure"}):o(w,{tone:"warn",children:"none"}),Grace:e=>e.configured&&R(e.grace),Cache:e=>j(e.cache_bytes),"Runs archived":e=>_(
e.archived_runs),"Runs thawed":e=>_(e.thawed_runs),Requests:e=>`${_(e.requests)}, ${_(e.failed_requests)} failed`},ii=({
id:e})=>o(L,{final:!0,verb:"admin",label:"Adopt",title:`Adopt ${e}`,effect:`This says that the cluster is gone for good.\
 This one then deletes those of its objects that it does not
      need itself. Never do it on a copy beside the live cluster.`,command:()=>C("archive","adopt",e),run:t=>g("ArchiveS\
ervice/AdoptArchive",{owner:e},t).then(()=>"It is adopted.")}),ai=({status:e})=>o(b,{title:"Owners of objects",children:[
o("p",{class:"soft",children:"After a restore or a recovery, no object of the former cluster is deleted until it is adop\
ted."}),o(k,{name:"Owners",rows:e.owners,id:t=>t.id,empty:"No object was written yet.",columns:{Cluster:t=>o("code",{children:t.
id}),State:t=>t.own?"this cluster":t.adopted_at?o(p,{children:["adopted ",o(x,{of:t.adopted_at})]}):o(p,{children:[o(w,{
tone:"warn",children:"not adopted"})," ",o(ii,{...t})]}),"Oldest garbage":t=>o(x,{of:t.garbage_since}),"Deletion due":t=>o(
p,{children:[o(x,{of:t.deletion_due_at})," ",es(t,e)&&o(w,{tone:"bad",children:"overdue"})]})}})]}),ci=`tidemark archive\
 verify
tidemark archive thaw PREFIX
tidemark archive collect`,ts=()=>o(S,{of:v(ni,[],D),children:e=>!Qo(e.status)&&!e.nodes.some(t=>t.configured)?o(T,{children:[
"This cluster has no archive. To keep old messages in an object store, start all nodes with ",o("code",{children:"--arch\
ive"}),", and set a ",o("a",{href:F("policies"),children:"policy"})," that archives."]}):o(p,{children:[o(si,{...e}),o(b,
{title:"Nodes",children:[o(k,{name:"Nodes",rows:e.nodes,id:t=>t.node_id,columns:ri}),o("small",{class:"soft",children:"T\
he counts begin at each node's start."})]}),o(ai,{status:e.status}),o(b,{title:"Long jobs",children:[o("p",{children:"Th\
e command line reads all objects, brings messages back, and looks for orphans."}),o("pre",{children:ci})]})]})});var ns=({of:e})=>e.setting_differences?.length?o(b,{title:"Settings that differ",tools:o(Y,{alert:"TidemarkSettingsDiffe\
r"}),children:o(k,{name:"Settings that differ",rows:e.setting_differences,id:t=>t.flag,empty:"None.",columns:{Flag:t=>o(
"code",{children:t.flag}),"Nodes that agree":t=>t.groups.map(n=>`(${n.node_ids.join(", ")})`).join(" and "),"Unchanged f\
or":t=>R(t.unchanged_for)}})}):null,os=({of:e})=>e.deadlines?.length?o(b,{title:"Credentials to renew",tools:o(Y,{alert:"\
TidemarkCredentialExpires"}),children:o(k,{name:"Credentials to renew",rows:e.deadlines,empty:"None.",columns:{Kind:t=>t.
kind,Name:t=>o("strong",{children:t.name}),"Held by":t=>t.holder,Expires:t=>o(x,{of:t.expires_at}),Left:t=>{let n=(Date.
parse(t.expires_at??"")-Date.parse(e.cluster_time??""))/1e3;return n>0?R(Math.ceil(n)):o(w,{tone:"bad",children:"expired"})}}})}):
null,Bt=({of:e})=>e?.backup_schedules?.length?o(b,{title:"Schedules of backups",tools:o(Y,{alert:"TidemarkBackupOverdue"}),
children:o(k,{name:"Schedules of backups",rows:e.backup_schedules,id:t=>t.name,empty:"None.",columns:{Schedule:t=>o("str\
ong",{children:t.name}),State:t=>rt(t,e)?o(w,{tone:"bad",children:"overdue"}):t.failed_at?o(w,{tone:"warn",children:"the\
 last run failed"}):o(w,{tone:"good",children:"on time"}),Every:t=>R(t.every),"Restore point":t=>t.restore_point?o(x,{of:t.
restore_point}):"none","Overdue after":t=>o(x,{of:t.due_at})}})}):null;var at=class{#e;constructor(t){this.#e=Array.from(t,n=>n.charCodeAt(0))}raw(t){for(let n of t)this.#e.push(n);return this}fixed(t,n){
let s=atob(t??"");for(let r=0;r<n;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let n=BigInt(t);return this.u32(Number(BigInt.asUintN(32,n>>32n))).u32(Number(BigInt.asUintN(
32,n)))}text(t=""){let n=we(t);return this.u32(n.length).raw(n)}async hash(t){return ve((await dn(new Uint8Array(this.#e))).
subarray(0,t))}},ss=e=>new at(`tidemark timeline 1
`).raw(we(e)).hash(16);async function li(e){if(e.revision)return e.revision.original_content_hash??"";if(e.withheld)return e.withheld.content_hash??
"";let t=Object.entries(e.attributes??{}).sort(([s],[r])=>$t(s,r)),n=new at(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)n.text(s).text(r);return e.client_time?n.raw([1]).u64(Ee(e.
client_time)):n.raw([0]),n.raw(await dn(Pt(e.payload))).hash(32)}async function di(e,t){let{source:n,revises:s}=t;if(!n&&
s?.compacted)return t.digest??"";let r=new at(`tidemark ${n?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?Ee(t.server_time):1n<<63n).text(t.message_id),n?r.text(n.timeline).
u64(n.seq_id).fixed(n.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await li(
t),32).raw([0]),r.hash(16)}async function rs(e,t){let n=await di(e,t).catch(()=>"");return!!n&&n===t.digest}var hn=2e3,mi="which was trimmed or deleted, or edited after this inbox had left";function Te(e){let{data:t}=v(s=>g("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),n=t?ze(t,e.verb):De.on;return e.on||n?o(X,{on:e.on,set:e.set,children:"\
Show payloads"}):t?o("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function ct(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(Pt(e))}catch{return}}function ui({of:e}){let[t,n]=[ct(e),j(Co(e))],s=i=>i.length>hn?`${i.slice(
0,hn)}\u2026 (${n})`:i;if(t!==void 0)return o("div",{class:"payload",children:s(t)});let r=ye(e.slice(0,2*hn));return o(
"details",{children:[o("summary",{children:["Binary, ",n]}),o("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var qt=e=>Object.
entries(e).map(([t,n])=>`${t}=${n}`).join(`
`);function pi({of:e}){let{timeline:t,source:n,revision:s,revises:r,silent:i,withheld:a,expires_at:c,thread_seq_id:l}=e,
m=s?.expired?"expired":"redacted",d=r?.compacted?"compacted":r?.superseded?"superseded":r?.gone&&"trimmed";return o(p,{children:[
n&&o("div",{children:n.gone?`From ${n.timeline} #${n.seq_id}, ${mi}`:o(p,{children:["From ",o(se,{timeline:n.timeline,seq:n.
seq_id,children:[n.timeline," #",n.seq_id]})]})}),r&&!r.compacted&&o("div",{children:[r.expired?"Expiry of ":r.redacted?
"Redacts ":"Edits ",o(se,{timeline:n?.timeline??t,seq:r.seq_id})]}),!r&&Number(l)>0&&o("div",{children:["In the thread o\
f ",o(se,{timeline:n?.timeline??t,seq:l})]}),c&&!is(e)&&o("div",{children:["Expires ",o(x,{of:c})]}),i&&o(w,{children:"s\
ilent"}),a&&o(w,{tone:"warn",children:"expired"}),d&&o(w,{children:d}),s&&o(w,{tone:"warn",children:s.redacted?m:`revisi\
on ${s.revision}`})]})}var is=({source:e,revision:t,revises:n,withheld:s})=>s||e?.gone||t?.redacted||n?.redacted||n?.superseded||
n?.gone,Me=({of:e,shown:t})=>o(p,{children:[o(pi,{of:e}),t?o(p,{children:[o(ui,{of:e.payload}),o("div",{class:"payload s\
oft",children:qt(e.attributes)})]}):!is(e)&&o("div",{class:"soft",children:"masked"})]});var Dt="_audit/admin",lt=async(e,t,n)=>await g("TimelineService/Read",{timeline:Dt,limit:t,...e?{before_seq_id:e}:{newest:!0}},
n).catch(je(404))??null,_n=o("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function gn(e){let[t,n]=[ct(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(n)?t.slice(0,-n.length):
t}var dt={SeqId:e=>e.seq_id,Time:e=>o(x,{of:e.server_time,millis:!0}),Who:e=>o(p,{children:[e.sender,o("br",{}),o("small",
{class:"soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>o(
w,{tone:e==="done"?"good":e==="begun"?"":"warn",children:e}),Detail:gn};async function as(e,t){if(!isSecureContext)throw new Error(
"Not verified: the browser computes hashes only with https, or on localhost");for(let n of t.messages){if(n.revision||n.
revises||n.source||!await rs(e,n))throw new Error(`The digest chain is broken at #${n.seq_id}`);e=n.digest}return e}function fi(){
let[e,t]=A(""),n=v(async s=>{let r=(await g("TimelineService/GetTimeline",{timeline:Dt},s)).timeline,i=r.first_seq_id===
"1"?await ss(Dt):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let l=Math.min(1e3,c-a+
1),m=await g("TimelineService/Read",{timeline:Dt,from_seq_id:String(a),limit:l},s);i=await as(i,m),a+=m.messages.length||
l,t(`Verified up to ${_(a-1)} of ${_(c)}.`),await et(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return o(p,{children:[!n.data&&!n.error&&o("p",{class:"soft",children:e}),o(S,{of:n,children:s=>o(
T,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",o("c\
ode",{children:ye(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function cs(){
let[e,t]=A(0),{token:n,buttons:s}=z(),r=v(async a=>{let c=await lt(n,U,a);return c?{...c,broken:await as(c.previous_digest,
c).then(()=>"",l=>l.message)}:null},[n]),i=r.data&&o("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return o(
b,{title:"Administrative acts",tools:i,children:[e>0&&o(fi,{},e),o(S,{of:r,children:a=>a?o(p,{children:[a.broken?o(T,{tone:"\
bad",children:[a.broken,"."]}):o(T,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),o(k,{name:"Acts",rows:a.messages.toReversed(),columns:dt})]}):_n}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var ls=500,hi=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,jt="rpc_backup_restore_point_timestamp_seconds";function me(e){let[,t,n,s,
r,i]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)( if stored)?|may be stale))?$/s.exec(gn(e));return{
kind:t,index:n,size:s,complete:r,ifStored:i,stale:!!n&&!r}}async function bn(e){let t;for(let[n,s]=["",0];s<ls;s+=100){let r=await lt(
n,100,e);for(let i of r?.messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!me(i).stale&&!me(
i).ifStored){let{complete:a}=me(i);return a?{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}
if(!r?.has_more)break;n=r.first_seq_id}return{noneSince:t}}function yn(e,t={}){let n=e.flatMap(c=>ke(c.metrics,jt)),s=Math.
max(0,...e.map(({status:c})=>Date.parse(c?.restore_point??"")||0)),r=Math.max(t.point??0,s,...n.map(c=>1e3*c));if(r)return{
point:r,stored:s};let a=n.length>0&&n.length===V(e)?.members.length?Math.max(...e.map(({status:c})=>Date.parse(c?.started_at??
""))):NaN;return{noneSince:t.noneSince??(a||void 0)}}var wn=({point:e,noneSince:t},n)=>(Date.parse(V(n)?.cluster_time??"")-
(e??t??NaN))/1e3;function vn({of:e,nodes:t}){let n=r=>o(x,{of:new Date(r).toISOString()}),s=wn({point:e.stored},t);return e.
stored?o(p,{children:[n(e.stored),s>=0&&`, ${R(Math.round(s)||1)} ago`]}):e.point?o(p,{children:["not known; a backup of\
 ",n(e.point)," was sent, but not confirmed as stored"]}):o(p,{children:["not known",e.noneSince&&o(p,{children:["; no c\
omplete backup since ",n(e.noneSince)]})]})}function _i(){let e=te("audit"),t=v(async s=>e?bn(s):{}),n=v(s=>de(s,RegExp(
jt)),[],D);return o(S,{of:n,children:s=>{let r=yn(s,t.data);return o(p,{children:[o(T,{tone:r.stored?"":"warn",children:[
o("strong",{children:["Restore point: ",o(vn,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowl\
edged before that moment, if the files were kept. A backup that the audit trail lists as sent is not confirmed as stored\
 unless it has moved the restore point."]}),o(Bt,{of:V(s)})]})}})}function gi(e){let t=[],n=r=>[r.attributes.node,r.attributes.
from,r.sender,me(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="restore").reverse()){if(r.
attributes.outcome!=="begun")s.add(n(r));else if(s.delete(n(r)))continue;t.push(r)}return t}var bi={Time:dt.Time,Who:dt.
Who,Act:e=>o(p,{children:[e.type,o("br",{}),o("small",{class:"soft",children:me(e).kind})]}),Outcome:e=>e.type==="backup"&&
e.attributes.outcome==="done"?o(w,{tone:"",children:"sent"}):dt.Outcome(e),Node:e=>e.attributes.node,"Log index":e=>me(e).
index&&_(me(e).index),Size:e=>me(e).size&&j(me(e).size),"Complete as of":e=>{let{complete:t,stale:n}=me(e);return n?o(w,
{tone:"warn",children:"may be stale"}):t&&o(x,{of:t})}};function ds(){let{token:e,buttons:t}=z(),n=v(async(s,r)=>r&&(await lt(
e,1,s))?.last_seq_id===r.last_seq_id?r:lt(e,ls,s),[e],e?0:D);return o(p,{children:[o(_i,{}),o(b,{title:"Backups and rest\
ores",children:[o(S,{of:n,children:s=>s?o(p,{children:[o("p",{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id,
" of the audit trail."]}),o(k,{name:"Backups",columns:bi,empty:"None in this part of the trail.",rows:gi(s.messages)})]}):
_n}),t(n.data?.has_more?n.data.first_seq_id:void 0)]}),o(b,{title:"Take one",children:[o("p",{children:["A backup has ev\
ery message, so only the command line takes one. See ",o("code",{children:"tidemark backup --help"}),"."]}),o("pre",{children:hi})]})]})}var us=20,ms=["time","reads","writes"];async function yi(e){let t;for(let n of[void 0,...N.nodes])try{return(await g("Cl\
usterService/Status",{busiest:us},e,n)).busiest}catch(s){let r=s instanceof O&&s.status===400,i=s instanceof O&&s.transient&&
n!==void 0;if(!r&&!i)throw s;t??=s}throw t}function ps({params:e}){let t=ms.find(i=>i===e.by)??"time",n=i=>parseFloat(i[t]??
"0"),s=i=>i.filter(n).sort((a,c)=>n(c)-n(a)).slice(0,us),r={Reads:i=>_(i.reads),Writes:i=>_(i.writes),Time:i=>R(i.time)};
return o(p,{children:[o("div",{class:"row",children:[o("span",{class:"soft",children:"Sort by"}),ms.map(i=>o(X,{on:i===t,
set:()=>H("busiest",{by:i}),children:i})),o(Y,{alert:"who-makes-the-load"})]}),o(S,{of:v(yi,[],D),children:({total:i,timelines:a,
callers:c,missing:l})=>o(p,{children:[l.map(m=>o(T,{tone:"warn",children:["Partial: the calls that ",m.node_id," has ser\
ved are missing: ",m.reason,"."]})),o("p",{class:"soft",children:["All calls of the last minute: ",$(i.reads,"read"),", ",
$(i.writes,"write"),","," ",R(i.time),". Time adds up how long the calls took, including their waits."]}),o(b,{title:"Ti\
melines",children:o(k,{name:"Busiest timelines",rows:s(a),id:m=>m.name,columns:{Timeline:m=>o(W,{id:m.name}),...r}})}),o(
b,{title:"Callers",children:o(k,{name:"Busiest callers",rows:s(c),id:m=>m.name,columns:{Caller:m=>m.name,...r}})}),o("p",
{class:"soft",children:o("code",{children:C("top",`--sort=${t}`)})})]})})]})}function wi(e){if(e instanceof O&&e.reason==="UPGRADE_INCOMPLETE")return null;throw e}var vi=({of:e})=>o(ee,{of:{Unread:`${$(
e.unread,"message")} in ${$(e.unread_dialogs,"dialog")}`,Badge:`${$(e.badge,"message")} in ${$(e.badge_dialogs,"dialog")}\
, without the muted ones`}}),ki=e=>o("div",{class:"row",children:[e.pinned&&o(w,{children:"pinned"}),e.muted&&o("span",{
children:[o(w,{children:"muted"}),e.muted_until&&o(p,{children:[" until ",o(x,{of:e.muted_until})]})]}),e.notification_level===
"NOTIFICATION_LEVEL_NAMED_MENTIONS"&&o(w,{children:"only mentions by name"}),e.notification_level==="NOTIFICATION_LEVEL_\
NOTHING"&&o(w,{children:"no notifications"}),e.threads&&e.threads.count!=="0"&&o(w,{children:$(e.threads.count,"unread t\
hread")}),e.marked_unread&&o(w,{children:"marked unread"}),e.hidden&&o(w,{children:"hidden"}),e.role==="PARTICIPANT_ROLE\
_UNSPECIFIED"&&o(w,{children:"no participant"})]});function fs({user:e}){let[t,n]=A(!1),{token:s,buttons:r}=z(e,t),i={user:e,
with_hidden:t,page_size:U,page_token:s},a=v(c=>g("TimelineService/ListDialogs",i,c).catch(wi),[i]);return o(b,{title:`Di\
alogs of ${e}`,tools:o(X,{on:t,set:n,children:"Hidden ones too"}),children:[o(S,{of:a,children:c=>c?o(p,{children:[c.totals&&
o(vi,{of:c.totals}),o(k,{name:"Dialogs",rows:c.dialogs,id:l=>l.timeline,empty:"None that you may see.",columns:{Timeline:l=>o(
W,{id:l.timeline}),Unread:l=>_(l.unread),"Read up to":l=>`${_(l.read_seq_id)} of ${_(l.last_seq_id)}`,Active:l=>o(x,{of:l.
active_at}),State:ki}})]}):o(T,{children:"The cluster is still building its dialogs. Ask again later."})}),r(a.data?.next_page_token),
o("pre",{children:C("dialogs",t&&"--hidden",e.startsWith("-")&&"--",e)})]})}var Sn=({user:e})=>o("a",{href:F("conversations",{user:e}),children:e});function Ft(e){let{token:t,buttons:n}=z(e),s=v(async r=>{
let i={...e,page_size:U,page_token:t};return await g("TimelineService/ListParticipants",i,r).catch(je(404))??{participants:[],
next_page_token:""}},[e,t]);return{page:s,buttons:n(s.data?.next_page_token)}}var hs={Role:e=>We(e.role),"Sees from":e=>`\
#${_(e.first_seq_id)}`,Joined:e=>o(x,{of:e.joined_at})};async function _s(e,t){let{conversation:n}=await g("TimelineServ\
ice/SetParticipants",e,t);return n?`It is done. ${e.timeline} has ${$(n.count,"participant")}.`:"It is done."}var kn="al\
l messages";function gs(e,t,n,s){return{fields:{...t,role:{label:"Role",options:jo},sees:{label:"Sees",options:[n,kn]},...!s.
user&&{earlier:{label:"Earlier messages are",options:["unread","read"]}}},values:s,command:({user:r=s.user,role:i,sees:a,
earlier:c})=>C("participants",e,`--add=${r||"USER"}`,`--role=${i}`,a===kn&&"--history=all",c==="read"&&"--mark-read"),run(r,{
user:i=s.user,role:a,sees:c,earlier:l}){let m=c===kn?"1":"0",d=l==="read";return _s({timeline:e,add:[{user:i,role:Ho(a),
first_seq_id:m,mark_read:d}]},r)}}}var Si=({timeline:e})=>o(L,{title:"Add a participant",effect:"The user gets what the \
grants for participants allow. History that it is given stays until it is removed.",...gs(e,{user:{label:"User",required:!0}},
"new messages",{role:"writer"})}),Ti=({timeline:e,user:t,role:n})=>o("div",{class:"row",children:[o(L,{label:"Change",title:`\
Change the participant ${t}`,effect:"A participant keeps the history that it has. If the user has left meanwhile, this a\
dds it again.",...gs(e,{},"the same messages",{user:t,role:We(n)})}),o(L,{label:"Remove",title:`Remove the participant ${t}`,
final:!0,effect:"Its subscriptions end, its read marks are deleted, and nothing that is written afterwards reaches it.",
command:()=>C("participants",e,`--remove=${t}`),run:s=>_s({timeline:e,remove:[t]},s)})]}),xi=({of:e})=>o(ee,{of:{Count:`${$(
e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to the inbox of each participant":"off: participa\
nts read the timeline itself",Delivers:e.fan_out&&(e.always_fan_out?"every append":"the appends that ask for fan-out"),"\
Read marks":e.private_read_marks?"private":"shown to all participants",Deletions:e.private_deletions&&"private: nobody l\
earns that another has cleared or hidden the conversation",Threads:e.collapsed_threads&&"collapsed: replies count only f\
or their followers",Direct:e.direct&&"at most two participants, who can block each other",Reactions:e.quiet_reactions&&"\
quiet: only their sender and the author get them in the inbox","Allowed reactions":!!e.reaction_limits?.keys.length&&e.reaction_limits.
keys.join(" "),"Reactions of a user":!!e.reaction_limits?.per_user&&`at most ${e.reaction_limits.per_user} on one messag\
e`,"Becomes a channel":e.fan_out&&!!e.channel_above&&`above ${$(e.channel_above,"participant")}`}});function bs({timeline:e}){
let{page:t,buttons:n}=Ft({timeline:e}),s=v(i=>g("AccessService/Can",{timeline:e},i),[e]).data,r=!!t.data&&!!s?.verbs.includes(
"recipients");return o(b,{title:"Participants",tools:r&&o(Si,{timeline:e}),children:[o(S,{of:t,children:i=>o(p,{children:[
i.conversation&&i.conversation.version!=="0"&&o(xi,{of:i.conversation}),o(k,{name:"Participants",rows:i.participants,id:a=>a.
user,empty:"Nobody.",columns:{User:a=>o(Sn,{user:a.user}),...hs,...r&&{Actions:Ti}}})]})}),n]})}function Ai({user:e}){let{
page:t,buttons:n}=Ft({user:e});return o(b,{title:`Conversations of ${e}`,children:[o(S,{of:t,children:s=>o(k,{name:"Conv\
ersations",rows:s.participants,empty:"None that you may see.",columns:{Timeline:r=>o(W,{id:r.timeline}),...hs}})}),n,o("\
pre",{children:C("participants",`--user=${e}`)})]})}var ys=({params:{user:e}})=>o(p,{children:[o(K,{fields:{user:{label:"\
User",required:!0}},values:{user:e},button:"List",send:t=>H("conversations",t)}),e?o(p,{children:[o(fs,{user:e}),o(Ai,{user:e})]}):
o("p",{class:"soft",children:"Name a user to see its dialogs, and where it is a participant."})]});var Ri=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${We(e)}, and sees from #${_(t)}`;
function Ni({timeline:e,appended:t,participant:n,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return n?o(
p,{children:[o(Sn,{user:n.user})," ",Ri(n)]}):t?o(p,{children:["appended ",o(se,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}var ws=(e,t)=>on("/v1/changes",{...e,with_participants:!0},
t);async function Ci(e,t,n){let s=n&&!n.more?{position:n.position}:{now:!0},r=await ws({...e,...s},t);return{changes:[...r.
changes.toReversed(),...n?.changes??[]].slice(0,U),position:r.position,more:"position"in s&&!r.caught_up}}async function Pi(e,t,n){
let s=await ws({...e,position:t||void 0},n),[r,i]=[s.changes.slice(0,U),s.changes.length>U],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up}}function vs({params:{prefix:e}}){let[[t,n],[s,r]]=[A(!0),A(!1)],{token:i,
buttons:a}=z(e,t),c={prefix:e,without_content:!s},l=v((d,f)=>t?Ci(c,d,f):Pi(c,i,d),[c,t,i],t?D:0);return o(p,{children:[
o(K,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:d=>H("changes",d)}),o(b,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:o(p,{children:[o(X,{on:t,set:n,children:"Live"}),o(Te,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[o(S,{of:l,children:({changes:d,more:f})=>o(p,{children:[t&&f&&o(T,{tone:"warn",children:"\
Changes come faster than this page takes them. It skips some."}),o(k,{name:"Changes",rows:d,id:h=>h.position,empty:"No c\
hange yet.",columns:{Timeline:h=>o(W,{id:h.timeline}),Change:Ni,Time:h=>(h.appended??h.changed_at)&&o(x,{of:h.appended?.
server_time??h.changed_at,millis:!0}),Sender:h=>h.appended?.sender??h.actor,Content:h=>h.appended&&o(Me,{of:h.appended,shown:s})}})]})}),
!t&&a(l.data?.more?l.data.position:void 0)]})]})}var Ve=e=>Number(e.uptime_millis);function $i(e,t){let[n,s]=[(Ve(t)-Ve(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},l)=>{let m=e.stages[l];return{gateway:t.gateway,
stage:i,messages:a,seconds:n,rate:r(m.messages,a)/n,buckets:s.map((d,f)=>[d,r(m.buckets[f],c[f])])}})}function Ei(e){let t=_e(
[]);return t.current=e.map(n=>[...(t.current.find(s=>s[0].gateway===n.gateway)??[]).filter(s=>Ve(s)<Ve(n)&&Ve(s)>Ve(n)-it),
n]),t.current.flatMap(n=>$i(n[0],n.at(-1)))}function ks({of:e}){let t=Ei(e.figures),n=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":_(r);return o(p,{children:[o(b,{title:"Gateways",children:o(k,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?o(w,{tone:"bad",children:"s\
ilent"}):o(w,{tone:"good",children:"answers"}),Sessions:r=>s(n(r)?.sessions),Slow:r=>s(n(r)?.slow_sessions),Up:r=>R(Number(
n(r)?.uptime_millis)/1e3)}})}),t.length>0&&o(b,{title:"Delivery",children:[o(k,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>_(r.messages),"A second":r=>be(r.rate),p50:r=>R(Et(.5,r.buckets)),p99:r=>R(
Et(.99,r.buckets)),Over:r=>R(r.seconds||NaN)}}),o("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var Ht=e=>`${e.user}#${e.device}`;function Oi({of:e}){let t=v(async n=>{let{sessions:s}=await g("SessionService/ListSess\
ions",{user:e.user,limit:1e3},n),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await g("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},n).catch(je(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[Ht(e)]);return o(b,{title:`Position of ${Ht(e)}`,children:o(S,{of:t,children:n=>o(k,{name:"Po\
sitions",rows:n,empty:"It follows no timeline.",columns:{Timeline:s=>o(W,{id:s.timeline}),"Pushed up to":s=>_(s.last_seq_id),
Head:s=>s.head?_(s.head):"empty, or not yours to see",Behind:s=>s.head&&_(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var Mi=({
of:{user:e,device:t}})=>o(L,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>C("session","close",e,t),run:async n=>(await g(
"SessionService/CloseSession",{user:e,device:t},n)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function Ss({params:e}){let{user:t,timeline:n}=e,[[s,r],[i,a]]=[A(!1),A()],{token:c,buttons:l}=z(t,n,s),m={user:t,
timelines:n?[n]:[],slow_only:s,limit:U,with_figures:!0,...JSON.parse(c||"{}")},d=v(u=>g("SessionService/ListSessions",m,
u),[m],D),f=d.data?.truncated?d.data.sessions.at(-1):void 0,h=_e(void 0);return h.current=d.data??h.current,o(p,{children:[
h.current&&o(ks,{of:h.current}),i&&o(Oi,{of:i}),o(b,{title:"Sessions",tools:o(X,{on:s,set:r,children:"Slow ones only"}),
children:[o(K,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:u=>H("device\
s",u)}),o(S,{of:d,children:({sessions:u})=>o(k,{name:"Sessions",rows:u,id:Ht,columns:{User:y=>y.user,Device:y=>y.device,
Gateway:y=>`${y.gateway}, by ${y.transport}`,App:y=>y.app_version,Age:y=>R(Number(y.age_millis)/1e3),Unsent:y=>o(p,{children:[
j(y.unsent_bytes)," ",y.slow&&o(w,{tone:"warn",children:"slow"})]}),Actions:y=>o("div",{class:"row",children:[o("button",
{"aria-label":`Position of ${Ht(y)}`,onClick:()=>a(y),children:"Position"}),o(Mi,{of:y})]})}})}),l(f&&JSON.stringify({after_user:f.
user,after_device:f.device}))]})]})}var ne=e=>e.at(-1).nodes,Z=e=>t=>ne(t).filter(n=>e(s=>ot(n.metrics,s),n)).map(n=>n.name),mt=e=>t=>ne(t).filter((n,s)=>Mt(
t,s).some(e)).map(n=>n.name),Ts=e=>t=>ne(t).filter((n,s)=>e(t.map(r=>r.nodes[s]))).map(n=>n.name),xs=e=>ne(e).some(({status:t})=>t?.
leader_id),Li=e=>ne(e).some(({status:t})=>t?.backup_schedules?.some(n=>!rt(n,t))),Tn=e=>1-e("disk_free_bytes")/e("disk_s\
ize_bytes"),Ii=e=>ne(e).flatMap(({status:t})=>t?.standby?[]:t?.members??[]).filter(t=>!t.reachable&&!t.standby).map(t=>t.
node_id),As=e=>t=>(V(ne(t))?.members??[]).filter(e).map(n=>n.node_id),Bi=e=>{let t=V(ne(e))?.members.filter(n=>n.standby&&
!n.reachable)??[];return ne(e).filter(n=>pn(n)&&!t.some(s=>s.node_id===n.name)).map(Ot)},Rs=e=>t=>{let n=V(ne(t));return(n&&
e(n))??[]},qi=e=>t=>ne(t).flatMap(({metrics:n})=>(n?.get("job_held")??[]).map(s=>s.labels.name).filter(s=>e(r=>n.get(r)?.
find(i=>i.labels.name===s)?.value??NaN))),Di=[["TidemarkNodeDown","critical","A node does not answer.",Bi],["TidemarkMem\
berUnreachable","critical","A member is not reached by another one.",Ii],["TidemarkNoLeader","critical","The cluster has\
 no leader, and takes no writes.",e=>V(ne(e))&&!xs(e)?["cluster"]:[]],["TidemarkStandstill","critical","A node has work,\
 and makes no progress.",Ts(e=>e.some(t=>ke(t.metrics,"raft_standstill_seconds").some(n=>n>5)))],["TidemarkDiskAlmostFul\
l","critical","A disk is more than 90 % full, or close to the reserve of its node.",Z(e=>Tn(e)>.9||e("disk_free_bytes")<
4*e("disk_reserve_bytes"))],["TidemarkSnapshotBlocked","critical","A node needs a snapshot, and cannot get one.",Z(e=>e(
"raft_snapshot_blocked")===1)],["TidemarkNodeRestarts","warning","A node ends and starts again and again.",Ts(e=>new Set(
e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["TidemarkLeaderChanges","warning","The leader changes again and agai\
n.",mt(e=>Oe(e,"raft_leader_changes_total")>12)],["TidemarkFollowerLags","warning","A node is more than ten seconds behi\
nd the leader.",e=>xs(e)?Z(t=>t("raft_staleness_seconds")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred sy\
ncs of the log takes more than 100 ms.",mt(e=>st([e],"raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A\
 disk is more than 80 % full.",Z(e=>Tn(e)>.8&&Tn(e)<=.9)],["TidemarkLittleRoomForSnapshot","warning","A node will soon h\
ave no room to receive a snapshot.",Z(e=>e("disk_free_bytes")<1.25*e("store_table_bytes")+e("disk_reserve_bytes"))],["Ti\
demarkCertificateExpires","warning","The certificate of a node expires within 14 days.",Z(e=>e("tls_expiry_timestamp_sec\
onds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or read the key\
s for tokens.",Z(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning","Anybody \
who reaches a node can read and delete everything.",Z(e=>e("insecure")===1)],["TidemarkCallsRefused","warning","A node r\
efuses calls because too much is in flight.",mt(e=>Oe(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClocksApart",
"warning","The clock of a member is more than 500 ms off.",As(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(e.clock_error??
"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",Z(e=>e("raft_c\
lock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs one snapshot afte\
r the other.",e=>mt(t=>Oe(t,"raft_snapshots_installed_total")>2.5)(e,0).concat(Z(t=>t("raft_installs_since_caught_up")>1)(
e))],["TidemarkJobBehind","warning","A job of the leader keeps failing, or is more than an hour behind.",qi(e=>e("job_fa\
iling_seconds")>900||e("job_oldest_due_seconds")>e("job_interval_seconds")+3600&&e("job_held")===0)],["TidemarkErasureOv\
erdue","warning","Removed text is not erased from a server's files in time.",Z(e=>e("erasure_pending_seconds")>e("erasur\
e_deadline_seconds"))],["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>ne(e).flatMap(t=>(t.metrics?.
get("store_memory_short")??[]).filter(n=>n.value>.5).map(n=>`${t.name} (${n.labels.flag})`))],["TidemarkArchiveFails","w\
arning","A node cannot use the archive.",Z(e=>e("archive_failing_seconds")>0)],["TidemarkArchiveDamaged","critical","An \
object of the archive is lost or damaged.",mt(e=>Oe(e,"archive_damaged_reads_total")>0)],["TidemarkArchiveGarbageOverdue",
"warning","Removed text is not deleted from the archive in time.",Z((e,{metrics:t})=>ke(t,"archive_garbage_age_seconds").
some(n=>n>e("archive_grace_seconds")+3600))],["TidemarkArchiveIncomplete","critical","The object store lacks objects of \
the archive.",Z(e=>e("archive_missing_objects")>0)],["TidemarkArchiveComparisonOverdue","warning","The archive was not c\
ompared with its index in time.",Z(e=>e("archive_comparison_age_seconds")>e("archive_comparison_interval_seconds")+21600)],
["TidemarkArchiveUnclaimed","warning","A restored or recovered cluster only reads the archive.",Z(e=>e("archive_unclaime\
d")>0)],["TidemarkSettingsDiffer","critical","A setting that must be equal differs among the nodes.",Rs(e=>e.setting_differences?.
filter(t=>parseFloat(t.unchanged_for??"")>900).map(t=>t.flag))],["TidemarkCredentialExpires","warning","A key, token, ce\
rtificate or revocation list expires soon.",e=>ne(e).flatMap(t=>t.metrics?.get("credentials_expiring")??[]).filter(t=>t.
value>0&&t.labels.kind!=="node-certificate").map(t=>t.labels.kind)],["TidemarkStandbyBehind","warning","A standby is mor\
e than a minute behind.",As(e=>parseFloat(e.standby_lag??"")>60||e.standby&&!e.reachable)],["TidemarkBackupOverdue","war\
ning","A schedule has not stored its backup in time.",Rs(e=>e.backup_schedules?.filter(t=>rt(t,e)).map(({name:t})=>t))],
["TidemarkBackupTooOld","warning","No node has delivered a backup for 26 hours.",(e,t)=>t>26*3600&&!Li(e)?["cluster"]:[]]],
ji=3600,Fi=[["TidemarkHookStopped","critical","No server works for a hook.",e=>e.status==="stopped"||e.status==="silent"],
["TidemarkHookLags","critical","A hook is more than five minutes behind.",e=>e.lag>300],["TidemarkHookGap","critical","A\
 hook has missed changes, and its backend must catch up by itself.",e=>e.gapAge<ji],["TidemarkHookFails","warning","A ho\
ok cannot deliver its events.",e=>e.status==="failing"],["TidemarkHookRefused","warning","The endpoint of a hook has ref\
used events for good.",e=>e.refused>0]],Ns=["TidemarkNotScraped","TidemarkNodesDiffer","TidemarkComparisonTooOld","Tidem\
arkServerDown","TidemarkNoGateway","TidemarkGatewayDetached","TidemarkGatewayRefuses","TidemarkBeforeAppendFails","Tidem\
arkArrivalDrops","TidemarkArchiveBacklog","TidemarkSearchIndexFails"],xn=(...e)=>Fi.map(([t,n,s,r])=>({name:t,severity:n,
summary:s,about:e.filter(r).map(i=>i.name)})).filter(t=>t.about.length),Cs=(e,...t)=>Di.map(([n,s,r,i])=>({name:n,severity:s,
summary:r,about:[...new Set(i(...t))]})).filter(n=>n.about.length).concat(xn(...e)).sort((n,s)=>n.severity.localeCompare(
s.severity));var Le="hooks/",ie=e=>typeof e=="string"?e:"",Ps=e=>Number.isSafeInteger(e)?Number(e):0,Ut=e=>Object(e);function $s({attributes:e}){
try{return Ut(JSON.parse(e.state??""))}catch{return{}}}function Hi(e,t){let n=$s(e),s=c=>(t-Date.parse(ie(c)))/1e3,r=s(n.
reported_at),i=!(r<=Number(n.lease_seconds)),a=Math.max(0,...Object.values(Ut(n.streams)).map(c=>Number(Ut(c).lag_seconds)||
0));return{name:e.timeline.slice(Le.length),status:n.stopped?"stopped":i?"silent":n.failing?"failing":"active",server:ie(
n.server),endpoint:ie(n.endpoint),prefix:ie(n.prefix),events:Array.isArray(n.events)?n.events.map(ie):[],reportedAt:ie(n.
reported_at),lag:n.stopped||i?a+Math.max(0,r):a,lastError:ie(n.last_error),lastErrorAt:ie(n.last_error_at),blocked:(Array.
isArray(n.blocked)?n.blocked:[]).map(Ut).map(c=>({id:ie(c.id),type:ie(c.type),timeline:ie(c.timeline),held:c.held===!0})),
refused:Ps(n.refused),gaps:Ps(n.gaps),lastGapAt:ie(n.last_gap_at),gapAge:s(n.last_gap_at)}}var Ui=e=>!e.timeline.includes(
"/",Le.length)&&"reported_at"in $s(e);async function Gt(e){let t={prefix:Le,page_size:1e3,without_content:!0},{timelines:n,
next_page_token:s}=await g("TimelineService/ListTimelines",t,e),[r,i]=[n.filter(Ui),!!s];if(!r.length)return{hooks:[],more:i};
let a=performance.now(),{cluster_time:c}=await g("ClusterService/Status",{},e),l=(Date.parse(c??"")||Date.now())-(performance.
now()-a);return{hooks:r.map(m=>Hi(m,l)),more:i}}var Gi={active:"good",failing:"bad",stopped:"warn",silent:"bad"},Es=e=>`${Le}${e.name}/refused`,Wi=e=>({title:"Send them\
 again",effect:"The hook's server posts the refused events again, after newer ones of their timelines. Those that the en\
dpoint still refuses are kept.",command:()=>C("hooks","resend",e.name),async run(t){let n={timeline:Es(e),without_content:!0},
s={resend:(await g("TimelineService/GetTimeline",n,t)).timeline.last_seq_id};return await g("TimelineService/UpdateTimel\
ine",{timeline:Le+e.name,set:s},t),`The server of ${e.name} is asked to send them.`}});function zi({hook:e}){let[t,n]=A(
!1),[s,r]=[Le+e.name,Es(e)],i=v(d=>g("AccessService/Can",{timeline:s},d)).data,a={timeline:r,newest:!0,limit:U,without_content:!t},
c=v(d=>g("TimelineService/Read",a,d),[t],D),l=o("span",{class:"soft",children:"masked"}),m=o(p,{children:[o(Te,{verb:"re\
ad",timeline:r,on:t,set:n}),i&&ze(i,"recipients")&&o(L,{...Wi(e)})]});return o(b,{title:"Refused events",tools:m,children:[
o(S,{of:c,children:({messages:d})=>o(k,{name:"Refused events",rows:d.toReversed(),id:f=>f.seq_id,columns:{Refused:f=>o(x,
{of:f.server_time,millis:!0}),Type:f=>f.type,Answer:f=>t?o("div",{class:"payload",children:f.attributes.answer}):l,Event:f=>t?
o("code",{class:"payload",children:ct(f.payload)}):l}})}),e.refused>U&&o("p",{class:"soft",children:["The older ones are\
 in ",o(W,{id:r}),"."]})]})}function Vi({hook:e}){return o(p,{children:[o(b,{title:`The hook ${e.name}`,children:[xn(e).
map(t=>o(T,{tone:t.severity==="critical"?"bad":"warn",children:[t.summary," ",o(Y,{alert:t.name})]})),e.blocked.map(t=>o(
T,{tone:"warn",children:["The endpoint keeps failing on an event of the type ",t.type,t.timeline&&o(p,{children:[" in ",
o(W,{id:t.timeline})]}),".",t.held?" Only its timeline waits.":" Its whole stream waits."," To give it up, run ",o("code",
{children:C("hooks","skip",e.name,t.id)}),"."]})),o(ee,{of:{Endpoint:e.endpoint,Events:e.events.join(", "),Timelines:e.prefix?
`beginning with ${e.prefix}`:"all",Server:e.server,"Last report":o(x,{of:e.reportedAt}),Gaps:e.gaps>0&&o(p,{children:[_(
e.gaps),", the last at ",o(x,{of:e.lastGapAt})]})}})]}),e.refused>0&&o(zi,{hook:e})]})}function Ki({hooks:e}){return o(k,
{name:"Hooks",rows:e,id:t=>t.name,empty:"No hook that you may see has run.",columns:{Hook:t=>o("a",{href:F("hooks",{name:t.
name}),children:t.name}),State:t=>o(w,{tone:Gi[t.status],children:t.status}),Lag:t=>R(t.lag),Refused:t=>t.refused?o(w,{tone:"\
warn",children:$(t.refused,"event")}):"none","Last error":t=>t.lastError?o(p,{children:[o("div",{class:"payload",children:t.
lastError}),o("small",{class:"soft",children:o(x,{of:t.lastErrorAt})})]}):"none"}})}function Os({params:{name:e}}){return o(
S,{of:v(Gt,[],D),children:({hooks:t,more:n})=>{let s=e?t.find(r=>r.name===e):t[0];return o(p,{children:[o(b,{title:"All \
hooks",children:[o(Ki,{hooks:t}),n&&o(T,{tone:"warn",children:["There may be more: see ",o("code",{children:C("hooks","s\
tatus")}),"."]}),o("small",{class:"soft",children:"The lag is the age of the oldest change that the endpoint may lack. T\
he last error stays after a recovery. A hook is silent if no server has reported within its lease."})]}),s&&o(Vi,{hook:s},
s.name),e&&!s&&o(T,{tone:"warn",children:["There is no hook ",e," that you may see."]})]})}})}var Ji=65536,Yi=16384;async function Ms(e,t){let n=Ue(),s=(i,a=e,c=t)=>Promise.all(a.map(l=>g("ClusterService/Audit",{audit_id:n,
...i},c,l.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,l,m]=["",Ji,0,0];for(;;){
let d=await s({part:{after_key:a,max_records:c}}),f=d[0];if(d.every(h=>h.digest===f.digest&&h.records===f.records&&h.more===
f.more)){if([a,l,m]=[f.last_key,l+Number(f.records),m+Number(f.bytes)],!f.more)break}else if(c>1)c/=2;else{let h=d.map((u,y)=>`${e[y].
name} has ${u.last_is||"nothing"}`);throw new Error(`the nodes differ: ${h.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${$(e.length,"node")} with the same ${$(l,"record")} (${j(m)}) at log index ${_(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
O)||![400,409].includes(c.status)||i>=Yi)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var Xi={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},Ls=e=>e.replace(
/:\d*$/,"");function Zi({raft_address:e},t){let n=r=>`${Ls(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark/data",client:n(-1),raft:e,http:n(1)}}function Qi(e,t,n,s){
let[r,i]=[s.id??"",t.filter(l=>l.reachable).map(l=>l.client_address)],a=new Set([s.client,s.http].map((l="")=>`--host=${Ls(
l).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[C("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...n?[C("cert","node",r,...a)]:[],C("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...n?c:[],`--join=${i}`)].join(`
`)}async function ea(e,t,n){for(;;await et(D,t)){let s=V(await de(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
Se(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;n(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${_(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function Is({member:e,members:t}){
let[n,s]=[e.node_id,ce(le).caller.method!=="anonymous"];return o(L,{final:!0,label:"Replace",title:`Replace ${n}`,fields:Xi,
values:Zi(e,t),effect:`This removes ${n} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>Qi(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await g("ClusterService\
/RemoveMember",{node_id:n},r),`${n} is removed. ${await ea(i,r,c=>a(`${n} is removed. ${c}`))}`}})}var An={Member:e=>o("strong",{children:e.node_id}),Role:e=>e.leader?"leader":Se(e)?"voter":e.standby?"standby":"non-vote\
r",State:e=>e.reachable?e.stalled?o(w,{tone:"bad",children:"stalled"}):e.drained?o(w,{tone:"warn",children:"drained"}):e.
behind_reason||e.transfer?o(w,{tone:"warn",children:"behind"}):o(w,{tone:"good",children:"reachable"}):o(w,{tone:"bad",children:"\
unreachable"}),Applied:e=>e.reachable&&_(e.applied_index),Lag:e=>e.standby_lag?R(e.standby_lag):e.reachable&&_(e.lag),Clock:e=>e.
reachable&&e.clock_error&&`${R(e.clock_offset)} \xB1 ${R(e.clock_error)}`},ta=({unreachable_reason:e})=>/connection refused/.
test(e)?"Its process does not run. Start it: it catches up by itself.":/deadline exceeded|time(d )?out/.test(e)?"It hang\
s, or its machine or network is down. If its process runs, check its disk, then kill and start it.":"Read the end of its\
 log. Once it runs and is reached, it catches up by itself.",Rn=({of:e})=>o(p,{children:e.members.filter(t=>!t.reachable).
map(t=>{let n=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return o(T,{tone:t.standby?"warn":"ba\
d",children:[t.last_heard_at?o(p,{children:[t.node_id," was last heard at ",o(x,{of:t.last_heard_at}),", ",R(Math.round(
n))," ago."]}):`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id} reports:\
 ${t.unreachable_reason}.`," ",ta(t)," Replace it only if its disk is lost. ",o(Y,{alert:"TidemarkMemberUnreachable"})]})})});
function na(e){let[t,n,s]=[Number(e.done_bytes),Number(e.total_bytes),Number(e.bytes_per_second)];return[n?`${Math.min(100,
Math.floor(100*t/n))}%, ${j(t)} of ${j(Math.max(t,n))}`:j(t),s&&`${j(s)}/s`,s&&t<n&&`about ${R(Math.ceil((n-t)/s))} left`].
filter(Boolean).join(", ")}var Nn=({of:e})=>o(p,{children:e.members.filter(t=>t.transfer||t.reachable&&t.behind_reason).
map(t=>o(T,{tone:"warn",children:[t.node_id," ",t.transfer?`receives a snapshot: ${na(t.transfer)}`:`does not keep up: ${t.
behind_reason}`,"."]}))}),oa=async(e,t)=>`${(await g("ClusterService/TransferLeadership",{node_id:e},t)).leader_id} lead\
s now.`;async function sa(e,t){let{members:n}=await g("ClusterService/RemoveMember",{node_id:e},t);return`${e} is remove\
d. The members are ${n.map(s=>s.node_id).join(", ")}.`}async function ra(e,t,n){let{streams:s}=await g("ClusterService/D\
rain",{node_id:e},n,t.path);return`${e} is drained, and has sent ${$(s,"stream")} to other nodes. You can stop it now.`}
function ia({member:e,members:t,node:n}){let s=e.node_id,r=n?"":" This page does not reach it.";return o("div",{class:"r\
ow",children:[!Se(e)&&!e.standby&&o(L,{label:"Promote",title:`Promote ${s}`,effect:"It gets a vote. It must have caught \
up.",command:()=>C("member","promote",s),run:i=>g("ClusterService/PromoteMember",{node_id:s},i).then(()=>`${s} votes now\
.`)}),Se(e)&&e.reachable&&!e.leader&&!e.drained&&o(L,{label:"Hand over",title:`Make ${s} the leader`,effect:"Writes paus\
e for a moment.",command:()=>C("leader","transfer",s),run:i=>oa(s,i)}),e.reachable&&!e.drained&&o(L,{label:"Drain",title:`\
Prepare ${s} for a stop`,command:()=>C("member","drain",s),effect:"It gives up leadership, is not ready, and sends its c\
lients away. It keeps its vote."+r,run:n&&(i=>ra(s,n,i))}),e.drained&&o(L,{label:"Resume",title:`Let ${s} serve again`,command:()=>C(
"member","resume",s),effect:"It is ready again, and takes clients."+r,run:n&&(i=>g("ClusterService/Drain",{node_id:s,resume:!0},
i,n.path).then(()=>`${s} serves again.`))}),e.reachable&&o(L,{label:"Snapshot",title:`Take a snapshot of ${s}`,effect:"I\
t makes its state durable, and shortens its log."+r,command:()=>C("snapshot","--endpoints",e.client_address),run:n&&(async i=>{
let{index:a}=await g("ClusterService/TakeSnapshot",{},i,n.path);return`${s} has a snapshot at log index ${_(a)}.`})}),!e.
reachable&&Se(e)&&o(Is,{member:e,members:t}),o(L,{final:!0,label:"Remove",title:`Remove ${s} for good`,effect:"Its data \
directory can never come back.",command:()=>C("member","remove",s),run:i=>sa(s,i)})]})}var aa=()=>o(L,{verb:"member",title:"\
Add a member",effect:"It gets no vote yet. A node that is started with --join needs none of this.",fields:{id:{label:"No\
de id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>C("member","add",e.id||"NODE-ID",e.raft||"HOST:P\
ORT"),run:(e,t)=>g("ClusterService/AddMember",{node_id:t.id,raft_address:t.raft},e).then(()=>`${t.id} is a member withou\
t a vote. Promote it when it has caught up.`)});function ca({members:e,nodes:t}){let n=e.filter((s,r)=>!t[r]).map(s=>s.node_id).
join(", ");return o(L,{harmless:!0,verb:"audit",title:"Compare all members",command:()=>C("audit","--state"),effect:n?`T\
his page does not reach ${n}. Use the command, or tidemark console with all nodes.`:"Each member reads all its data at o\
ne log index. Clients can write meanwhile.",run:n?void 0:s=>Ms(t,s)})}function Bs(){let e=te("member");return o(S,{of:v(
t=>de(t),[],D),children:t=>{let n=V(t);if(!n){let c=t.map(l=>`${Ot(l)}: ${l.error.message}`).join("; ");return o(T,{tone:"\
bad",children:[Ge(t),". ",c,". Trying again."]})}let{members:s}=n,r=c=>t.find(l=>l.status?.node_id===c.node_id),i=s.filter(
Se),a=i.filter(c=>c.reachable&&!c.behind_reason).length-(Math.floor(i.length/2)+1);return o(p,{children:[o(T,{tone:a>0?"\
good":a?"bad":"warn",children:a>0?`The cluster survives the loss of ${a} of its ${i.length} voters.`:a?"A majority of th\
e voters is not reachable, or does not keep up.":"The next loss of a voter stops all writes."}),o(b,{title:"Configuratio\
n",tools:o(p,{children:[o(aa,{}),o(ca,{members:s,nodes:s.map(r)})]}),children:[o(k,{name:"Members",rows:s,id:c=>c.node_id,
columns:{...An,Raft:c=>c.raft_address,...e&&{Actions:c=>o(ia,{member:c,members:s,node:r(c)})}}}),o(Rn,{of:n}),o(Nn,{of:n}),
!e&&o("p",{class:"soft",children:"Changing members needs the verb member."})]})]})}})}function Ke(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return o("li",{class:t,children:[
o("h3",{children:e.name}),o("strong",{children:e.figure??_(e.has)+(e.of===void 0?"":` of ${_(e.of)}`)}),o("ul",{children:e.
children})]})}function la({of:e}){let[t,n]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>o("li",{children:i.reader}));return o("ol",{class:"way",children:[o(Ke,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":_(e.log_index),children:o("li",{children:"committed"})}),o(Ke,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>o("li",{children:[r.node_id," ",o(w,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),o(
Ke,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>o("li",{children:a?`${r}, trimm\
ed`:o(se,{timeline:r,seq:i,children:[r," #",i]})}))}),o(Ke,{name:"Pushed to",has:e.pushed_to.length,figure:n?void 0:"not\
 known",children:[e.pushed_to.map(r=>o("li",{children:[r.user,"#",r.device," ",o("span",{class:"soft",children:["at ",r.
gateway]})]})),o("li",{class:"soft",children:n?"of the sessions that are open":"needs the verb audit"})]}),o(Ke,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),o(Ke,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function da({reach:e,first_seq_id:t}){return{REACH_NEVER_TOOK_PART:"is no participant, and no remova\
l is on record",REACH_REMOVED:"was removed",REACH_JOINED_LATER:`joined later, at #${_(t)}`,REACH_MARKED_AT_JOIN:"got it \
as history from before the join",REACH_CLEARED:"has cleared it",REACH_NOT_FETCHED:"has not fetched it from the timeline.\
 To see the inbox, you need inspect on it",REACH_NOT_IN_INBOX:"did not get it in the inbox, and no device has fetched it",
REACH_IN_INBOX:"got it in the inbox, but no device has fetched it",REACH_DELIVERED:"has it on a device",REACH_READ:"has \
read it"}[e]??e}var Cn=e=>e.split("#")[0];function ma({of:e}){let{timeline:t,seq_id:n}=e.message,{page:s,buttons:r}=Ft({
timeline:t});function i({user:a,first_seq_id:c}){if(BigInt(n)<BigInt(c))return o(w,{children:["joined later, at #",_(c)]});
if(Cn(e.message.sender)===a)return o(w,{children:"sent it"});let l=e.cursors.find(({reader:m})=>Cn(m)===a);return l?o(w,
{tone:"good",children:BigInt(l.read_seq_id)<BigInt(n)?"stored":"read"}):e.cursors.length<Number(e.delivered_count)?"not \
listed":o(w,{tone:"warn",children:"no receipt"})}return s.data?.participants.length===0&&!r?null:o(b,{title:"Participant\
s",children:[o(S,{of:s,children:({participants:a})=>o(k,{name:"Participants",rows:a,id:c=>c.user,empty:"Nobody.",columns:{
User:c=>c.user,Message:i,Details:({user:c})=>o("a",{href:F("message",{timeline:t,seq:n,user:c}),"aria-label":`Ask about ${c}`,
onClick:()=>scrollTo(0,0),children:"Ask"})}})}),r]})}function ua({of:{timeline:e,seq_id:t}}){return o(S,{of:v(n=>g("Time\
lineService/Get",{timeline:e,seq_id:t},n)),children:({message:n})=>o(p,{children:[o(Me,{of:n,shown:!0}),o("small",{children:[
"Digest ",o("code",{children:ye(n.digest)})]})]})})}function pa({of:{log_index:e,message:t}}){let[n,s]=[Date.parse(t.server_time),
o("code",{children:["tidemark.log_index=",e]})],r=N.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(n-6e4)).
replaceAll("{to}",String(n+6e4));return o(p,{children:["If it was traced: ",r?o("a",{href:r,target:"_blank",rel:"norefer\
rer",children:s}):s]})}var Pn={timeline:{label:"Timeline",required:!0},seq:{label:"SeqId",api:"seq_id",parse:At,excludes:"\
id"},id:{label:"or message id",api:"message_id",excludes:"seq"},user:{label:"For the user",parse:Cn}};function fa({params:e}){
let[[t,n],{timeline:s,user:r}]=[A(!1),$e(Pn,e,!0)],i=He(Pn,e,async(a,{seq:c,id:l})=>{if(!l&&!Number(c))throw new Error("\
Give a SeqId from 1 on, or a message id");return g("TimelineService/Explain",{timeline:s,seq_id:c,message_id:l,user:r,max_items:U,
without_content:!0},a)});return o(S,{of:i,children:a=>{let c=a.message,l=c.revision&&c.revision.seq_id!=="0"?c.revision:
void 0;return o(p,{children:[o(b,{title:"Its way",tools:o("button",{onClick:()=>H("message",e),children:"Ask again"}),children:[
a.user&&o(T,{children:[o("strong",{children:r})," ",da(a.user),"."]}),o(la,{of:a}),a.truncated&&o(T,{children:["All are \
counted, but at most ",U," inboxes and readers are named."]}),o("small",{class:"soft",children:"Stored and read go by th\
e cursors of this timeline. An inbox has its own."})]}),o(b,{title:"The message",tools:o(Te,{verb:"read",timeline:s,on:t,
set:n}),children:o(ee,{of:{Timeline:o(W,{id:c.timeline}),SeqId:c.seq_id,"Message id":c.message_id,Sender:c.sender,Type:c.
type,Content:t?o(ua,{of:c}):o(Me,{of:c,shown:!1}),"Client time":c.client_time&&o(x,{of:c.client_time,millis:!0}),"Server\
 time":o(x,{of:c.server_time,millis:!0}),"Last revision":l&&o(p,{children:[o(se,{timeline:c.source?.timeline??c.timeline,
seq:l.seq_id}),", ",o(x,{of:l.time})]}),Trace:a.log_index!=="0"&&o(pa,{of:a}),Command:o("code",{children:C("explain",c.timeline,
"--seq",c.seq_id,r&&`--user=${r}`)})}})}),!c.source&&o(ma,{of:a})]})}})}var qs=({params:e})=>o(p,{children:[o(K,{fields:Pn,
values:e,button:"Explain",send:t=>H("message",t)}),e.timeline?o(fa,{params:e},JSON.stringify(e)):o("p",{class:"soft",children:"\
Name a message to see its way from the log to the devices."})]});var ha=20;function _a({of:e}){return e.failure?o(p,{children:[o(w,{tone:"bad",children:"failing"})," for ",R(e.failing_for),
": ",e.failure]}):e.held_reason?o(p,{children:[o(w,{tone:"warn",children:"held"})," ",e.held_reason]}):o(w,{tone:"good",
children:e.backlog==="0"?"idle":"working"})}function ga(){return o(S,{of:v(t=>g("ClusterService/ListUserErasures",{page_size:ha},
t),[],5*D),children:({erasures:t,next_page_token:n})=>o(p,{children:[o(k,{name:"Erasures that have not ended",rows:t,id:s=>s.
user,columns:{User:s=>s.user,"Requested by":s=>s.requested_by,Started:s=>o(x,{of:s.erasure?.started_at}),Messages:s=>_(s.
erasure?.messages??0),"Waits for":s=>s.erasure?.outage}}),n&&o("p",{class:"soft",children:[o("code",{children:"tidemark \
erase-user --list"})," shows the others."]})]})})}function Ds({of:e}){let t=te("audit"),{jobs:n}=e,s=r=>`${R(Math.max(1,
Math.round((Date.parse(e.cluster_time??"")-Date.parse(r))/1e3)))} ago`;return o(b,{title:"The leader's jobs",children:[o(
k,{name:"Jobs",rows:n,id:r=>r.name,empty:"Not known.",columns:{Job:r=>o("strong",{children:r.name}),Backlog:r=>_(r.backlog)+
(r.backlog_is_lower_bound?"+":""),"Oldest due":r=>R(r.oldest_due_age),"Last success":r=>r.last_success_at?s(r.last_success_at):
"\u2013",Failures:r=>_(r.failures),State:r=>o(_a,{of:r})}}),e.jobs_unknown_reason&&o(T,{tone:"warn",children:[e.node_id,
": ",e.jobs_unknown_reason,"."]}),t&&n.some(r=>r.name==="user-erasure"&&r.backlog!=="0")&&o(ga,{})]})}var ba=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",jt,"archive_(failing|garbage_age|grace)\
_seconds","archive_damaged_reads_total","credentials_expiring","job_(oldest_due_seconds|interval_seconds|failing_seconds\
|held)","raft_installs_since_caught_up","archive_(missing_objects|unclaimed|comparison_(age|interval)_seconds)","raft_sn\
apshot_blocked","store_table_bytes"].join("|")})$`);async function ya(e,t=[]){let n=await de(e,ba),s=performance.now();return[
...t.filter(r=>r.millis>s-it),{millis:s,nodes:n}]}var wa=(e,t)=>e.length?nt(e.map(n=>Oe(n,t)/n.seconds)):NaN,va=({nodes:e})=>Math.
max(...(V(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),ka=[["Appends a second",e=>wa(e,"rpc_messages_a\
ppended_total"),be],["Commit, p99",e=>st(e,"raft_commit_seconds"),R],["Fsync, p99",e=>st(e,"raft_log_append_seconds"),R],
["Largest lag, entries",(e,t)=>va(t),be]];function Sa(e){let[t,[n,s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.
map(([,c])=>c).filter(Number.isFinite)),i=Math.max(n-t,10*D),a=e.points.map(([c,l],m)=>{let d=e.points[m-1],f=d&&Number.
isFinite(d[1])&&c-d[0]<5*D,h=`${100-100*(n-c)/i} ${100-100*l/(r||1)}`;return Number.isFinite(l)?`${f?"L":"M"}${h}h0`:""});
return o("figure",{class:"tile",children:[o("figcaption",{children:e.name}),o("strong",{children:e.format(s)}),o("svg",{
viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:o("path",{d:a.join("")})}),o("small",{class:"\
soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${R(Math.ceil((n-t+1)/1e3))}`:"nothing measured yet"})]})}function Ta({
history:e}){let t=e.map(({nodes:n},s)=>n.flatMap((r,i)=>Mt(e.slice(Math.max(0,s-1),s+1),i)));return o("div",{class:"tile\
s",children:ka.map(([n,s,r])=>o(Sa,{name:n,format:r,points:e.map((i,a)=>[i.millis,s(t[a],i)])}))})}function xa({alerts:e,
backups:t,hooksError:n}){return o(b,{title:"Alerts that would fire",tools:o("a",{href:F("runbook"),children:"All runbook\
s"}),children:[o("div",{"aria-live":"polite",children:o(k,{name:"Alerts",rows:e,id:s=>s.name,empty:"None.",columns:{Severity:s=>o(
w,{tone:s.severity==="critical"?"bad":"warn",children:s.severity}),Alert:s=>o(p,{children:[o("strong",{children:s.name}),
o("br",{}),s.summary]}),About:s=>s.name==="TidemarkBackupTooOld"?o(p,{children:["Restore point: ",t]}):s.about.join(", "),
Runbook:s=>o(Y,{alert:s.name})}})}),n&&o("p",{class:"soft",children:["The alerts of hooks may be missing or old: ",n.message,
"."]}),o("small",{class:"soft",children:["Only Prometheus can judge ",Ns.join(", "),"."]})]})}function Aa({status:e,error:t}){
return e?[e.not_serving_reason.startsWith("this node is a standby")?"":e.not_serving_reason,e.sparing_reason,e.retention_held_reason,
...e.warnings,e.upgrade_held_reason&&`the upgrade is not complete: ${e.upgrade_held_reason}`,t?`its metrics are missing,\
 so most alerts cannot fire for it: ${t.message}`:""].filter(Boolean):[t.message]}var $n=(e,t)=>o(p,{children:[e,o("br",
{}),o("small",{class:"soft",children:t})]});function Ra({nodes:e}){let t=V(e),n=s=>r=>{let i=e.find(({status:a})=>a?.node_id===
r.node_id);return i&&s(i.status,i)};return o(b,{title:"Members",children:[o(k,{name:"Members",rows:t?.members??[],id:s=>s.
node_id,empty:"Not known.",columns:{...An,Log:n(s=>$n(`${_(s.first_log_index)} to ${_(s.last_log_index)}`,s.snapshot_index===
"0"?"no snapshot":`snapshot at ${_(s.snapshot_index)}`)),Data:n((s,{metrics:r})=>$n(j(s.disk_used_bytes),`${j(s.disk_free_bytes)}\
 of ${j(ot(r,"disk_size_bytes"))} free`)),Certificate:n((s,{metrics:r})=>{if(!r)return"not known";let i=ot(r,"tls_expiry\
_timestamp_seconds")-Date.now()/1e3;return Number.isNaN(i)?"none":i<0?"expired":`${R(i)} left`}),Version:s=>s.reachable&&
$n(s.version,n(r=>o("span",{title:r.started_at,children:["up ",R(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.
started_at??""))/1e3))]}))(s))}}),t&&o(p,{children:[o(Rn,{of:t}),o(Nn,{of:t})]}),e.flatMap(s=>Aa(s).map(r=>o(T,{tone:"wa\
rn",children:[s.name,": ",r]})))]})}function js(){let e=te("audit"),t=v(async s=>e?bn(s):{},[],it).data,n=v(Gt,[],5*D);return o(
S,{of:v(ya,[],D),children:s=>{let{nodes:r}=s.at(-1),i=yn(r,t),[a,c]=[V(r),Cs(n.data?.hooks??[],s,wn(i,r))],l=o(vn,{of:i,
nodes:r}),m=c.some(d=>d.severity==="critical");return o(p,{children:[o(T,{tone:m||!a?.leader_id?"bad":c.length?"warn":"g\
ood",children:[a?a.leader_id?`${a.leader_id} leads, in term ${a.term}.`:"The cluster has no leader.":Ge(r)+".",c.length>
0&&` ${$(c.length,"alert")} would fire.`]}),o(xa,{alerts:c,backups:l,hooksError:n.error}),a&&o(p,{children:[o(ns,{of:a}),
o(os,{of:a})]}),o(Ta,{history:s}),a&&a.members.length>N.nodes.length&&o("p",{class:"soft",children:["Charts, disks and c\
ertificates are those of ",r.map(d=>d.name).join(", ")," only, and only a leader measures commits. ",o("code",{children:"\
tidemark console"})," shows all nodes."]}),o(Ra,{nodes:r}),a&&o(Ds,{of:a}),o(Bt,{of:a}),a&&o(b,{title:"Cluster",children:o(
ee,{of:{Id:o("code",{children:a.cluster_id}),Epoch:a.epoch,"Commit index":_(a.commit_index),Clock:o(x,{of:a.cluster_time}),
"Restore point":l}})})]})}})}var Hs="20",Us=["max_messages","max_bytes","keep_at_least","keep_hot"],zt=["max_age","archive_after","cursor_max_idle","\
compact_revisions_after"],Gs=(e="0")=>e==="0"?"":e,Ws=e=>[e.max_age&&`older than ${R(e.max_age)}`,e.max_messages!=="0"&&
`beyond the newest ${_(e.max_messages)}`,e.max_bytes!=="0"&&`beyond ${j(e.max_bytes)}`].filter(Boolean);function On(e){let t=[
Ws(e).join(e.first_limit?" or ":" and "),e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered to ${e.
acked_by.join(", ")}`].filter(Boolean).join(", and ");return[e.exact&&"Only for this timeline.",t?`Trims what is ${t}.`:
"Trims nothing.",e.keep_at_least!=="0"&&`Keeps at least ${_(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that\
 are idle for ${R(e.cursor_max_idle)}.`,e.compact_revisions_after&&`Compacts revisions after ${R(e.compact_revisions_after)}\
.`,e.archive_after&&`Archives what is older than ${R(e.archive_after)}, but for the newest ${_(Gs(e.keep_hot)||Hs)}.`].filter(
Boolean).join(" ")}var zs=(e,t)=>e.findLast(({prefix:n,exact:s})=>!t.startsWith("hooks/")&&(!t.startsWith("settings/")||
n.startsWith("settings/"))&&(s?t===n:t.startsWith(n)&&(n||t[0]!=="_"))),Vs=(e,t)=>e.prefix===t||t.endsWith("/")||Ws(e).length>
1&&!e.first_limit?e:{...e,prefix:t,exact:!0,partial:!1};async function Ks(e,t){let n=await g("TimelineService/SetPolicy",
{policy:e,dry_run:!0},t),s=n.losses.map(r=>`${r.timeline} (${_(r.messages)})`);return s.length&&s.length<Number(n.timelines_trimmed)&&
s.push("and more"),{loses:n.truncated||n.messages_trimmed!=="0",text:`It would trim ${n.truncated?"at least ":""}${$(n.messages_trimmed,
"message")} in ${_(n.timelines_trimmed)} of ${$(n.timelines_seen,"timeline")}${s.length?": ":""}${s.join(", ")}.`}}var Mn=async(e,t)=>(await Ks(
e,t)).text;async function Js(e,t,n={}){let{loses:s,text:r}=await Ks(e,t).catch(a=>{if(!(a instanceof O)||!a.reason?.startsWith(
"ARCHIVE_"))throw a;return{loses:!0,text:`It may trim messages that cannot be counted now: ${a.message}.`}});return[...zt.
map(a=>n[a]??"").filter(a=>/^\d+m$/.test(a)).map(a=>`${a} is in minutes, not months.`),...s?[r]:[]].join(" ")}var ae={exact:"\
only the timeline with this id",partial:"every id that begins so",all:"all timelines, if it is empty"},Ys="the first one\
 reached counts",Xs="all readers with a cursor",Wt=e=>({label:e,hint:"720, or 30d",parse:Rt}),Ln={max_age:Wt("Trim what \
is older than, in hours"),max_messages:{label:"Trim what is beyond the newest so many messages",parse:Fe},max_bytes:{label:"\
Trim what is beyond this size",hint:"1 GiB",parse:bo},first_limit:{label:"With several limits",options:["",Ys]},acked_by_all:{
label:"Trim only what was delivered to",options:["",Xs]},acked_by:{label:"and to these readers",hint:"archiver, indexer"},
keep_at_least:{label:"Always keep so many",parse:Fe},cursor_max_idle:Wt("Remove cursors that are idle for, in hours"),archive_after:Wt(
"Archive what is older than, in hours"),keep_hot:{label:"but for the newest so many messages",hint:Hs,parse:Fe},compact_revisions_after:Wt(
"Compact revisions after, in hours")},Fs={prefix:{label:"Prefix",hint:"conv/"},match:{label:"A prefix that does not end \
in / matches",options:["",...Object.values(ae)]},...Ln},Zs=e=>({...Object.fromEntries(Us.map(t=>[t,Gs(e[t])])),...Object.
fromEntries(zt.map(t=>[t,vo(e[t])])),first_limit:e.first_limit?Ys:"",acked_by_all:e.acked_by_all?Xs:"",acked_by:e.acked_by.
join(", ")}),Qs=({acked_by:e=""},t)=>e===t?.acked_by.join(", ")?t.acked_by:e.split(",").map(n=>n.trim()).filter(Boolean);
function ut(e,t){let n=t?.prefix??e.prefix??"";if(!t&&!n&&e.match!==ae.all)throw new Error(`give a prefix, or choose \u201C${ae.
all}\u201D`);if(!t&&n&&!n.endsWith("/")&&e.match!==ae.exact&&e.match!==ae.partial)throw new Error(`${n} does not end in \
/, so choose \u201C${ae.exact}\u201D or \u201C${ae.partial}\u201D`);return{...Object.fromEntries(Us.map(s=>[s,e[s]])),...Object.
fromEntries(zt.map(s=>[s,e[s]&&Qe(e[s])])),prefix:n,acked_by:Qs(e,t),acked_by_all:!!e.acked_by_all,first_limit:!!e.first_limit||
void 0,exact:e.match===ae.exact||void 0,partial:e.match===ae.partial||void 0}}function En(e,t,...n){let s=t?Zs(t):{},r=Object.
entries(Ln).flatMap(([i,a])=>{let c="--"+i.replaceAll("_","-");return!e[i]&&!s[i]?[]:"options"in a?e[i]?c:`${c}=false`:i!==
"acked_by"?`${c}=${e[i]||0}`:e[i]?Qs(e,t).map(l=>`${c}=${l}`):`${c}=`});return C("policy","set",t?.prefix??(e.prefix||(e.
match===ae.all?"":"PREFIX")),e.match===ae.exact&&"--exact",e.match===ae.partial&&"--partial",...r,...n)}async function er(e,t,n){
let s=ut(e,n);if(![s.max_messages,s.max_bytes,...zt.map(i=>s[i])].some(i=>parseFloat(i??""))&&!s.acked_by_all&&!s.acked_by?.
length)throw new Error("give an age or a number of messages");return Js(s,t,e)}var tr=(e,t)=>g("TimelineService/SetPolic\
y",{policy:e},t).then(()=>"The policy is set."),Na=o(p,{children:[o(L,{harmless:!0,title:"Try a policy",effect:"This cha\
nges nothing.",fields:Fs,command:e=>En(e,void 0,"--dry-run"),run:async(e,t)=>Mn(ut(t),e)}),o(L,{title:"Set a policy",fields:Fs,
command:e=>En(e),effect:"If stored messages would be trimmed, you see them first.",check:async(e,t)=>{let{prefix:n}=ut(t),
{policies:s}=await g("TimelineService/ListPolicies",{},e);if(s.some(r=>r.prefix===n))throw new Error("the prefix has a p\
olicy: use Edit in its row");return er(t,e)},run:async(e,t)=>tr(ut(t),e)})]}),Ca=({of:e})=>o(L,{label:"Edit",title:`Edit\
 the policy of ${e.prefix||"all timelines"}`,fields:Ln,values:Zs(e),command:t=>En(t,e),effect:"If stored messages would \
be trimmed, you see them first.",check:(t,n)=>er(n,t,e),run:async(t,n)=>tr(ut(n,e),t)}),Pa=({prefix:e})=>o(L,{label:"Rem\
ove",title:`Remove the policy of ${e||"all timelines"}`,effect:"A policy with a shorter prefix then applies. If it would\
 trim stored messages, you see them first.",command:()=>C("policy","remove",e),check:t=>Js({prefix:e},t),run:t=>g("Timel\
ineService/SetPolicy",{policy:{prefix:e}},t).then(()=>"It is removed.")}),nr=()=>o(b,{title:"Retention",tools:Na,children:[
o("p",{class:"soft",children:"The policy with the longest prefix holds, alone. You see those that you may set."}),o(S,{of:v(
e=>g("TimelineService/ListPolicies",{},e)),children:({policies:e})=>o(k,{name:"Policies",rows:e,id:t=>t.prefix,columns:{
Prefix:({prefix:t})=>o("a",{href:F("timelines",{prefix:t}),children:t||"all timelines"}),Conditions:On,Actions:t=>o("div",
{class:"row",children:[o(Ca,{of:t}),o(Pa,{prefix:t.prefix})]})}})})]});var pt=({of:e})=>o(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,n)=>{if(n%2===0)return t;if(t[0]===
"`")return o("code",{children:t.slice(1,-1)});if(t[0]==="*")return o("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return o("a",{href:F("runbook",{alert:r.slice(1)}),children:o(pt,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?o("code",{children:i}):o(p,{children:[o(pt,{of:s})," ",
o("span",{class:"soft",children:["(",i,")"]})]})})});function $a({of:e,name:t}){let[n,,...s]=e.split(`
`).map(i=>i.split("|").slice(1,-1).map(a=>a.trim())),r=n.map((i,a)=>[i,c=>o(pt,{of:c[a]})]);return o(k,{name:t,rows:s,columns:Object.
fromEntries(r)})}var or=({of:e,name:t})=>o(p,{children:e.trim().split(/\n{2,}/).map(n=>{if(n[0]==="|")return o($a,{of:n,
name:t});if(/^(```| {4})/.test(n))return o("pre",{children:n.replace(/^```.*\n?/gm,"")});let[s,...r]=n.split(/^\d+\. /m);
return o(p,{children:[s&&o("p",{children:o(pt,{of:s})}),r.length>0&&o("ol",{class:"steps",children:r.map(i=>o("li",{children:o(
pt,{of:i})}))})]})})}),sr=e=>e.toLowerCase().replaceAll(",","").replaceAll(" ","-");function rr({params:{alert:e=""}}){return o(
S,{of:v(t=>ge("runbooks.md",void 0,t)),children:t=>{let[n,...s]=t.replace(/^# .*/,"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.
exec(a)),i=r.filter(([,a])=>sr(a)===sr(e));return o(p,{children:[(i.length?i:r).map(([,a,c])=>o(b,{title:a,children:o(or,
{of:c,name:a})})),o(b,{title:"For every alert",tools:o("a",{href:F("runbook"),children:"All runbooks"}),children:o(or,{of:n,
name:"For every alert"})})]})}})}var In=e=>e.server_time?Ee(e.server_time):0n,Bn=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,ir=(e,t)=>Number(
In(t)-In(e))||$t(Bn(t),Bn(e)),Ea=(e,t)=>t.score-e.score||ir(e,t);function Oa(e){let t=new Uint8Array([...new Uint8Array(
16),...we(Bn(e))]),n=new DataView(t.buffer);return n.setFloat64(0,e.score),n.setBigInt64(8,In(e)),ve(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function ar(e,t,n){if(e.length===1)return e[0];let s=e.flatMap(d=>d.hits).sort(
t?Ea:ir),r=s.slice(0,n),i=s.length>n||e.some(d=>d.next_page_token),a=e.some(d=>d.rebuilding),[c,l]=[e.map(d=>d.total),e.
map(d=>d.indexed_prefix)],m=e.flatMap(d=>d.indexed_since??[]);return{hits:r,rebuilding:a,next_page_token:i&&r.length?Oa(
r.at(-1)):"",total:c.includes(void 0)?void 0:String(c.reduce((d,f)=>d+BigInt(f),0n)),lag:a?void 0:`${Math.max(...e.map(d=>parseFloat(
d.lag??"0")))}s`,indexed_prefix:l.includes("")?"":l.join(" or "),indexed_since:m.sort((d,f)=>Number(Ee(f)-Ee(d)))[0]}}var[lr,cr]=[N.search_urls??[],20],Ma=({found:e,shown:t})=>o(p,{children:[o(T,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${$(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${R(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`,e.indexed_since&&o(p,{children:[
" It has only messages since ",o(x,{of:e.indexed_since}),"."]})]}),o(k,{name:"Hits",rows:e.hits,empty:"Nothing that you \
may read matches.",columns:{Timeline:n=>o(W,{id:n.timeline}),SeqId:n=>n.seq_id!=="0"&&o(se,{timeline:n.timeline,seq:n.seq_id}),
Time:n=>o(x,{of:n.server_time,millis:!0}),Sender:n=>n.sender,Text:n=>t||n.seq_id==="0"?o("span",{class:"payload",children:n.
snippet.map(({text:s,match:r})=>r?o("mark",{children:s}):s)}):o("span",{class:"soft",children:"masked"})}})]});function La({
params:e}){let[t,n]=A(!1),{token:s,buttons:r}=z(e),{query:i,prefix:a,sender:c,type:l,timelines:m,best:d}=e,f={query:i,prefix:a,
sender:c,type:l,timelines:!!m,page_size:cr,page_token:s,order:d?"SEARCH_ORDER_SCORE":"SEARCH_ORDER_NEWEST"},h=v(async B=>{
let P=async I=>JSON.parse(await ge(I.replace(/\/$/,"")+"/tidemark.v1.SearchService/Search",f,B));return ar(await Promise.
all(lr.map(P)),!!d,cr)},[f]),u=(B,P)=>o(X,{on:!!e[B],set:I=>H("search",{...e,[B]:I?"1":""}),children:P}),y=o(p,{children:[
u("best","Best first"),u("timelines","Find timelines"),o(X,{on:t,set:n,children:"Show payloads"})]});return o(b,{title:"\
Hits",tools:y,children:[o(S,{of:h,children:B=>o(Ma,{found:B,shown:t})}),r(h.data?.next_page_token)]})}function dr({params:e}){
return lr.length?o(p,{children:[o(K,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{label:"Prefix"},sender:{
label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>H("search",{...e,...t})}),Object.keys(e).length>0&&
o(La,{params:e})]}):o(T,{children:["No search server is known. Start one, and give its address with ",o("code",{children:"\
--search-url"}),"."]})}var Ia=1e3;async function Ba({from:e,before:t},n,s){let r=e?.trim();if(t)return{before_seq_id:t};if(!r)return{newest:!0};
let i=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(r);if(i){let[,m,d="00:00",f="Z"]=i,
h=new Date(`${m}T${d}${f.replace(" UTC","Z")}`);if(Number.isNaN(h.getTime()))throw new Error(`There is no such time as ${r}`);
return{from_time:h.toISOString()}}let a=/^#?(\d+|\d{1,3}(,\d{3})+)$/.test(r)?r.replace(/\D/g,""):void 0;if(a&&BigInt(a)<=
BigInt(n.last_seq_id))return{from_seq_id:a};let c={timeline:n.timeline,message_id:r.replace(/^"(.+)"$/,"$1"),without_content:!0},
{message:l}=await g("TimelineService/Get",c,s).catch(m=>{throw!a||!(m instanceof O)||m.status!==404?m:new Error(`${n.timeline}\
 ends at #${_(n.last_seq_id)}. Taken as an id, the ${m.message}`)});return{from_seq_id:l.seq_id}}async function qa(e,t,n,s){
let r=await Ba(e,t,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={
timeline:t.timeline,limit:U,max_bytes:262144,without_content:!n};return g("TimelineService/Read",{...i,...r,with_previous_digests:n},
s)}function Da({params:e,page:t,head:n,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(
n.first_seq_id),l=i>0n&&i<BigInt(n.last_seq_id);return o(p,{children:[o("div",{class:"row",children:[o("button",{disabled:!e.
from&&!e.before,onClick:()=>H("timeline",{id:a}),children:"Newest"}),o("button",{disabled:!l,onClick:()=>H("timeline",{id:a,
from:String(i+1n)}),children:"Newer"}),o("button",{disabled:!c,onClick:()=>H("timeline",{id:a,before:String(r)}),children:"\
Older"}),o("button",{disabled:!c,onClick:()=>H("timeline",{id:a,from:n.first_seq_id}),children:"Oldest"})]}),o(k,{name:"\
Messages",rows:t.messages.toReversed(),id:m=>m.seq_id,columns:{SeqId:m=>o(se,{timeline:n.timeline,seq:m.seq_id}),Time:m=>o(
x,{of:m.server_time,millis:!0}),Sender:m=>m.sender,Type:m=>m.type,Content:m=>o(Me,{of:m,shown:s})}}),!c&&BigInt(n.first_seq_id)>
1n&&o(T,{children:["Everything before #",n.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of t\
his name, or left out of an import. To a participant, what precedes its join is gone too. There are no other gaps in a t\
imeline."]})]})}var mr={read_at_least:{label:"Who has read up to SeqId",parse:At}};function ja({timeline:e}){let[{values:t,
round:n},s]=A({values:{},round:0}),{token:r,buttons:i}=z(n),a=He(mr,t,(c,{read_at_least:l})=>g("TimelineService/ListCurs\
ors",{timeline:e,read_at_least:l,page_size:U,page_token:r},c),[n,r]);return o(b,{title:"Cursors",children:[o(K,{fields:mr,
button:"Ask",send:c=>s({values:c,round:n+1})}),o(S,{of:a,children:({cursors:c})=>o(k,{name:"Cursors",rows:c,empty:"Nobod\
y.",columns:{Reader:l=>l.reader,Delivered:l=>_(l.delivered_seq_id),Read:l=>_(l.read_seq_id),Updated:l=>o(x,{of:l.updated_at})}})}),
i(a.data?.next_page_token)]})}function Fa({timeline:e}){let{token:t,buttons:n}=z(),s=v(r=>g("TimelineService/ListRecipie\
nts",{timeline:e,page_size:U,page_token:t},r),[t]);return o(b,{title:"Recipients",children:[o(S,{of:s,children:r=>o(p,{children:[
o("p",{children:[$(r.count,"recipient"),", in version ",r.version," of the set."]}),o("div",{class:"row",children:r.inboxes.
map(i=>o(W,{id:i}))})]})}),n(s.data?.next_page_token)]})}function Ha({timeline:e}){let[t,n]=A(!1),s=v(async r=>{let{policies:i}=await g(
"TimelineService/ListPolicies",{},r),a=zs(i,e);return{policy:a,effect:a&&t?await Mn(Vs(a,e),r):""}},[t]);return o(b,{title:"\
Retention",children:o(S,{of:s,children:({policy:r,effect:i})=>r?o(p,{children:[o(ee,{of:{"Policy of":r.prefix||"all time\
lines",Conditions:On(r)}}),i?o(T,{children:i}):o("div",{children:o("button",{onClick:()=>n(!0),children:"What would it t\
rim?"})})]}):o("p",{children:"No policy that you may see applies."})})})}var Ua=e=>!/^(inbox\/|_)/.test(e),ur=(e,t="")=>/^[1-9]\d*$/.
test(t)&&`${e} ${R(t)}`,pr=e=>[e.first_seq_id,e.last_seq_id,e.count].join();function fr({params:e}){let{id:t="",from:n,before:s}=e,
[[r,i],[a,c]]=[A(!1),A(!1)],l=v(async(h,u)=>{let y=(await g("TimelineService/GetTimeline",{timeline:t,without_content:!r},
h)).timeline,B=u&&pr(u.head)===pr(y);return{head:y,page:B?u.page:await qa(e,y,r,h)}},[n,s,r],a&&!n&&!s?Ia:0),m=l.data?.head;
return o(p,{children:[o(b,{title:"Messages",tools:o(p,{children:[o(X,{on:a&&!n&&!s,set:h=>(c(h),H("timeline",{id:t})),children:"\
Live"}),o(Te,{verb:"read",timeline:t,on:r,set:i})]}),children:[o(K,{fields:{from:{label:"From SeqId, time or message id",
hint:'#7, 2026-12-24 18:00, or "id"'}},values:{from:n},button:"Go",send:h=>H("timeline",{id:t,...h})}),o(S,{of:l,children:h=>o(
Da,{params:e,shown:r,...h})})]}),Ua(t)&&o(bs,{timeline:t}),o("div",{class:"columns",children:[m&&o(b,{title:"Head",children:o(
ee,{of:{Holds:`${$(m.count,"message")}, ${j(m.bytes)}`,SeqIds:`${_(m.first_seq_id)} to ${_(m.last_seq_id)}`,Created:o(x,
{of:m.created_at}),Timer:ur("new messages disappear after",m.attributes["tidemark.timer"]),Lifetime:ur("all messages are\
 deleted after",m.attributes["tidemark.lifetime"]),Digest:r&&o("code",{children:ye(m.digest)}),Attributes:qt(m.attributes)&&
o("span",{class:"payload",children:qt(m.attributes)})}})}),o(Ha,{timeline:t}),o(ja,{timeline:t}),o(Fa,{timeline:t})]})]})}var hr=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function _r(e,t,n){try{return await g("TimelineService/ListTimelines",{...e,
without_content:!0},n)}catch(s){let r=s instanceof O&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function Ga({prefix:e}){let t=v(n=>_r({prefix:e,count_only:!0},!0,n));return o(S,{of:t,children:n=>o(
"span",{role:"status",children:$(n.count,"timeline")})})}function gr({params:{prefix:e,by:t="id"}}){let[n,s]=A(),{token:r,
buttons:i}=z(e,t),a={prefix:e,order:hr.get(t),page_size:U,page_token:r},c=v(d=>_r(a,t!=="id",d),[a]),l=n&&n.prefix===e?o(
Ga,{prefix:e},e):o("button",{onClick:()=>s({prefix:e}),children:"Count them"}),m=d=>H("timelines",{prefix:e,by:d==="id"?
"":d});return o(p,{children:[o(K,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"List",send:d=>H(
"timelines",d)}),o(b,{title:e?`Beginning with ${e}`:"All that you may see",tools:l,children:[o("div",{class:"row",children:[
o("span",{class:"soft",children:"Sort by"}),[...hr.keys()].map(d=>o(X,{on:d===t,set:()=>m(d),children:d}))]}),o("small",
{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeline with th\
e prefix."}),o(S,{of:c,children:({timelines:d})=>o(k,{name:"Timelines",rows:d,columns:{Timeline:f=>o(W,{id:f.timeline}),
Messages:f=>_(f.count),Size:f=>j(f.bytes),"Last SeqId":f=>_(f.last_seq_id),"Last message":f=>o(x,{of:f.active_at}),"Last\
 entry":f=>o(x,{of:f.last_server_time})}})}),i(c.data?.next_page_token)]})]})}function qn(e){pe.set(e),location.reload()}function br({problem:e}){let[t,n]=A(e??(pe.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?qn(r):n("that is no key or token");return o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(b,{title:"Sign in",children:[t&&o(T,{tone:"bad",children:["Not signed in: ",t,"."]}),o(K,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),N.oidc_issuer&&
o("button",{onClick:()=>Lo().catch(r=>n(r.message)),children:["Sign in at ",new URL(N.oidc_issuer).host]}),o("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var yr=new Map([["overview",["Overview",js]],["members",["Members",Bs]],["busiest",["Busiest",ps]],["timelines",["Timeli\
nes",gr]],["timeline",["Timeline",fr,"timelines"]],["conversations",["Conversations",ys]],["message",["Message",qs]],["s\
earch",["Search",dr]],["devices",["Devices",Ss]],["hooks",["Hooks",Os]],["changes",["Changes",vs]],["policies",["Policie\
s",nr]],["archive",["Archive",ts]],["access",["Keys and grants",Zo]],["trail",["Audit trail",cs]],["backups",["Backups",
ds]],["runbook",["Runbooks",rr,"overview"]]]);function Wa({caller:e}){let{page:t,params:n,round:s}=To(),[r,i]=A(),[a,c,l=t]=yr.
get(t)??["No such page",()=>null],m=t==="timeline"?`${a} ${n.id??""}`:a,d=_e(null);return oe(()=>{document.title=`${m} \xB7\
 Tidemark`,d.current.focus()},[m]),o(le.Provider,{value:{caller:e,ask:i},children:[o("div",{class:"shell",children:[o("h\
eader",{children:[o("button",{class:"skip",onClick:()=>d.current.focus(),children:"Skip to the content"}),o("div",{class:"\
brand",children:[o("img",{src:"icon.svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),o("nav",{"aria-label":"Pages",children:[
...yr].map(([f,[h,,u]])=>!u&&o("a",{href:F(f),"aria-current":f===l?"page":void 0,children:h}))}),o("div",{class:"caller \
row",children:[o("span",{class:"soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),
pe.get()&&o("button",{onClick:()=>qn(""),children:"Sign out"})]})]}),o("main",{children:[o("h1",{ref:d,tabIndex:-1,children:m}),
o(Do,{quiet:l==="overview"||l==="members"}),o(Ct.Provider,{value:s,children:o(c,{params:n},m)})]})]}),r&&o(Ro,{action:r,
closed:()=>i(void 0)})]})}function za({problem:e}){let[t,n]=A(!!e);oe(()=>addEventListener("refused",()=>n(!0)),[]);let s=v(
r=>_o("AccessService/WhoAmI",{},r));return t?o(br,{problem:e}):s.data?o(Wa,{caller:s.data}):o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(S,{of:s,children:()=>null})]})}var Va=await Io().then(()=>{},e=>e.message);eo(o(za,{problem:Va}),
document.getElementById("app"));

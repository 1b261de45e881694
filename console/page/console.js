/* Built by make fix-console. Contains Preact (MIT). */
var M,Mo,Ds,fe,qt,ht,Oo,ut,Lo,jt,Bt,Io,We=Symbol.for("pv"),_t={},gt=[],js=/^m(i|n|o|s|text|space)$/,qo=Array.isArray,Bo=gt.
slice,Ne=Object.assign;function Ae(e){e&&e.parentNode&&e.remove()}function mt(e,t,o,s,r){var i={type:e,props:t,key:o,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:We,__v:r||
++Mo,__i:-1,__u:0};return!r&&M.vnode&&M.vnode(i),i}function p(e){return e.children}function pt(e,t){this.props=e,this.context=t,this.__g=0}function Ce(e,t){if(t!=null){for(var o;t<
e.__k.length;t++)if((o=e.__k[t])&&o.__e)return o.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
Ce(e.__,e.__i+1)}function Dt(e){(8&e.__g||(e.__g|=8,fe.push(e),ht++))&&qt==M.debounceRendering||((qt=M.debounceRendering)||
queueMicrotask)(Do)}function Do(){try{for(var e,t,o,s,r,i,a,c=1;fe.length;)if(M.__k&&M.__k(),fe.length>c&&fe.sort(Oo),e=
fe.shift(),c=fe.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(o=Ne({constructor:We},t)).__v=t.__v+1,M.vnode&&
M.vnode(o),Ft(r,o,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||Ce(t),32&t.__u,a),o.__v=t.__v,o.__.__k[o.__i]=o,Ho(i,o,a),
t.__=t.__e=null,o.__e!=s))for(;(o=o.__)&&o.__c&&!o.props.__P;)o.__e=null,o.__k.some(function(l){return l&&(o.__e=l.__e)})}finally{
(ht=fe.length)&&(qt||queueMicrotask)(Do)}}function jo(e,t,o,s,r,i,a,c,l,m,u){var h,f,d,y,I,P,L,E=s.__k||gt;for(qo(t)||(t=
[t]),l=Fs(o,t,E,l,P=t.length),h=0;h<P;h++)(d=o.__k[h])!=null&&(f=~d.__i&&E[d.__i]||_t,d.__i=h,L=Ft(e,d,f,r,i,a,c,l,m,u),
y=d.__e,(f.ref!=d.ref||8&f.__u)&&(f.ref&&Ut(f.ref,null,d,f),d.ref&&u.push(d.ref,d.__c||y,d)),I=I||y,!(4&d.__u)||d.__v&&l&&
l==f.__e&&typeof d.type=="function"?typeof d.type=="function"&&L!==void 0?l=L:y&&(l=y.nextSibling):l=Fo(d,l,e,!f.__v),f.
__&&(f.__=f.__e=null),d.__u&=-21);return o.__e=I,l}function Fs(e,t,o,s,r){var i,a,c,l,m,u,h,f,d,y=o.length,I=y,P=0,L=0,E=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=E[i]=mt(null,a):qo(a)?a=E[i]=mt(p,{children:a}):a.constructor===We&&a.__b?a=E[i]=mt(a.type,a.props,a.key,a.ref,
a.__v):E[i]=a,l=i+P,a.__=e,a.__b=e.__b+1,c=null,~(m=a.__i=Us(a,o,l,I))&&(I--,(c=o[m])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,m==
l-1?P--:m==l+1?P++:m!=l&&(m>l?P--:P++,L=1)):(~m||(r>y?P--:r<y&&P++),typeof a.type!="function"&&(a.__u|=4))):E[i]=null;if(L){
for(u=[],h=[],i=0;i<r;i++)if((a=E[i])&&16&a.__u){for(P=0,f=u.length;P<f;)u[d=P+f>>1]<a.__i?P=d+1:f=d;u[P]=a.__i,h[i]=P+1}
for(P=u.length;i--;)h[i]&&(h[i]==P?P--:E[i].__u|=4)}if(I)for(i=0;i<y;i++)!(c=o[i])||2&c.__u||(c.__e==s&&(s=Ce(c)),Ht(c,c));
return s}function Fo(e,t,o,s){var r,i,a,c,l;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Fo(a,t,o,!1));return t}for(t&&!t.parentNode&&(t=Ce(e))&&!t.parentNode&&(t=null),c=e.__e,l=
t;l&&l.nodeType==8;)l=l.nextSibling;for(c!=l&&(!s&&o.moveBefore&&c.parentNode?o.moveBefore(c,t):o.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function Us(e,t,o,s){var r,i=e.key,a=e.type,c=t[o],l=c&&!(2&c.__u);if(c===null&&i==null||l&&i==c.key&&a==c.type)return o;
if(s>(l?1:0)){for(r=o-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=o+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function Eo(e,t,o){o==null&&(o=""),t[0]=="-"?e.setProperty(t,o):e[t]=o}
function dt(e,t,o,s,r){var i,a;if(t=="style")if(typeof o=="string")e.style.cssText=o;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)o&&t in o||Eo(e.style,t);if(o)for(t in o)s&&o[t]===s[t]||Eo(e.style,t,o[t])}else if(t[0]=="o"&&
t[1]=="n")typeof o!="function"&&(o=null),(e.__e||(e.__e={}))[t]=o,o&&typeof s=="function"||(a=Bt[t]||(Bt[t]=Hs(t)),(e.__a||
(e.__a={}))[t]=jt,i=t!=(t=t.replace(Lo,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),o?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=o??"")}catch{}if(typeof o=="function")return;o==null||o===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&o==1?"":o)}}function Hs(e){return function(t){var o=this.__e;if(o){if(o=o[e],t[ut]==null)
t[ut]=jt++;else if(t[ut]<this.__a[e])return;return o(M.event?M.event(t):t)}}}function Ft(e,t,o,s,r,i,a,c,l,m){var u,h,f,
d,y,I,P,L,E,K,U,It,Co,Ro,Te,$o,pe,xe,de=t.type;if(t.constructor!==We)return null;128&o.__u&&(l=32&o.__u,u=o.__c.__z)&&(t.
__u|=l,h=i=[],u.nodeType==8?c=ft(u,i):i.push(u),c=i[0]||c),(u=M.__b)&&u(t);e:if(typeof de=="function"){f=a.length;try{if(L=
t.props,E=(u=de.prototype)&&u.render,K=(u=de.contextType)&&s[u.__c],U=u?K?K.props.value:u.__:s,(d=o.__c)?(t.__c=d,2&d.__g&&
(d.__g|=1)):(E?t.__c=d=new de(L,U):(t.__c=d=new pt(L,U),d.constructor=de,d.render=Ws),K&&K.sub(d),d.state||(d.state={}),
d.__n=s,d.__g|=8,d.__h=[],d.__k=[]),E&&(d.__s||(d.__s=d.state),de.getDerivedStateFromProps&&(d.__s==d.state&&(d.__s=Ne({},
d.__s)),Ne(d.__s,de.getDerivedStateFromProps(L,d.__s)))),y=d.props,I=d.state,d.__v=t,o.__c){if(L!==y&&E&&!de.getDerivedStateFromProps&&
d.componentWillReceiveProps&&d.componentWillReceiveProps(L,U),t.__v==o.__v&&!(8&d.__g)||!(4&d.__g)&&d.shouldComponentUpdate&&
d.shouldComponentUpdate(L,d.__s,U)===!1){t.__v!=o.__v&&(d.props=L,d.state=d.__s,d.__g&=-9),t.__e=o.__e,t.__k=o.__k,t.__k.
some(function(se){se&&(se.__=t)}),gt.push.apply(d.__h,d.__k),d.__k=[],d.__h.length&&a.push(d),c=Ce(o);break e}d.componentWillUpdate&&
d.componentWillUpdate(L,d.__s,U),E&&d.componentDidUpdate&&d.__h.push(function(){d.componentDidUpdate(y,I,P)})}else E&&!de.
getDerivedStateFromProps&&d.componentWillMount&&d.componentWillMount(),E&&d.componentDidMount&&d.__h.push(d.componentDidMount);
d.context=U,d.props=L,d.__P=e,d.__g&=-5,It=M.__r,Co=E?1:25;do d.__g&=-9,It&&It(t),u=d.render(d.props,d.state=d.__s,d.context);while(8&
d.__g&&--Co);E&&(gt.push.apply(d.__h,d.__k),d.__k=[]),d.state=d.__s,d.getChildContext&&(s=Ne({},s,d.getChildContext())),
E&&o.__c&&d.getSnapshotBeforeUpdate&&(P=d.getSnapshotBeforeUpdate(y,I)),Ro=u&&u.type===p&&u.key==null?u.props.children:u,
L.__P&&(u=c,r=(e=L.__P).namespaceURI,l=i=null,o.props&&o.props.__P!=e&&(o.__k.some(function(se){se&&Ht(se,se)}),o.__k=null),
c=o.__k&&Ce(o,0)),c=jo(e,Ro,t,o,s,r,i,a,c,l,m),L.__P&&(t.__e=null,c=u),t.__u&=-161,h&&h.some(Ae),d.__h.length&&a.push(d),
1&d.__g&&(d.__g&=-4)}catch(se){if(a.length=f,t.__v=null,l||i)if(se&&se.then){if(t.__u|=128|l,i){for(~(pe=i.indexOf(c||void 0))||
(pe=i.length);(xe=i[pe-1])&&xe.nodeType==8;)pe--;for(;pe<i.length;pe++)if(xe=i[pe])if(i[pe]=null,Te){if(xe==$o)break}else{
if(xe.nodeType!=8)break;xe.data.startsWith("$s")&&($o=ft(Te=xe))}}if(!Te){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
Te=c}(u=ft(Te=t.__c.__z||(t.__c.__z=Te)))?(t.__e=Te,c=u):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Ae);else t.__e=o.__e;
t.__k||(t.__k=o.__k||[]),t.__k.some(function(Po){Po&&(Po.__=t)}),se&&se.then||Uo(t),(u=o.__c)&&u.__v!=t&&((t.__c=u).__v=
t),M.__e(se,t,o)}}else c=t.__e=Gs(o.__e,t,o,s,r,i,a,l,m,e);return(u=M.diffed)&&u(t),c}function ft(e,t){if(e&&e.nodeType==
8&&e.data.startsWith("$s"))for(var o=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))o++;else if(e.data.
startsWith("/$s")&&!--o)return e}t&&t.push(e)}}function Uo(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Uo))}function Ho(e,t,o){
for(var s=0;s<o.length;)Ut(o[s++],o[s++],o[s++]);M.__c&&M.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){
i.call(r)})}catch(i){M.__e(i,r.__v)}})}function Gs(e,t,o,s,r,i,a,c,l,m){var u,h,f,d,y,I,P,L,E=o.props||_t,K=t.props,U=t.
type;if(U=="svg"?r="http://www.w3.org/2000/svg":U=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.or\
g/1999/xhtml"),i){for(u=0;u<i.length;u++)if((y=i[u])&&(U?y.localName==U:y.nodeType==3)){e=y,i[u]=null;break}}if(!e){if(L=
m.ownerDocument||document,!U)return L.createTextNode(K);e=L.createElementNS(r,U,K.is?K:m),c&&(M.__m&&M.__m(t,i),c=!1),i=
null}if(U){if(m=U=="template"&&e.content||e,i=U=="textarea"&&K.defaultValue!=null?null:i&&Bo.call(m.childNodes),!c&&i)for(E=
{},u=0;u<e.attributes.length;u++)E[(y=e.attributes[u]).name]=y.value;for(u in E)y=E[u],u=="dangerouslySetInnerHTML"?f=y:
u=="children"||u in K||u=="value"&&"defaultValue"in K||u=="checked"&&"defaultChecked"in K||dt(e,u,null,y,r);for(u in K)y=
K[u],u=="children"?d=y:u=="dangerouslySetInnerHTML"?h=y:u=="value"?I=y:u=="checked"?P=y:c&&typeof y!="function"||E[u]===
y||dt(e,u,y,E[u],r);h?(c||f&&(h.__html==f.__html||h.__html==e.innerHTML)||(e.innerHTML=h.__html),t.__k=[]):(f&&(e.textContent=
""),(U=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&js.test(U))&&(r="http://www.w3.org/1999/xhtml"),jo(m,d,
t,o,s,r,i,a,i?i[0]:o.__k&&Ce(o,0),c,l),i&&i.some(Ae)),c&&U!="textarea"||(u="value",U=="progress"&&I==null?e.removeAttribute(
u):I==null||I===e[u]&&(U!="progress"||I)||dt(e,u,I,E[u],r),u="checked",P!=null&&P!=e[u]&&dt(e,u,P,E[u],r))}else E===K||c&&
e.data==K||(e.data=K);return e}function Ut(e,t,o,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){M.__e(r,o)}}function Ht(e,t,o){var s,r,i,a;if(M.unmount&&
M.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||Ut(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
M.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&Ht(s[a],t,typeof e.type!="function"||o&&!e.props.__P);
o||((s=e.__c)&&(s=s.__z)&&(r=ft(s,i=[]))&&(s==e.__e&&i.some(Ae),Ae(r),Ae(s)),Ae(e.__e)),e.__e=e.__c=e.__=null}function Ws(e,t,o){
return this.constructor(e,o)}function Go(e,t){var o,s,r,i;M.__&&M.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(o=e&&32&
e.__u)?null:t.__k,t.__k=mt(p,{children:[e]}),r=[],i=[],Ft(t,t.__k,s||_t,_t,t.namespaceURI,s?null:t.firstChild?Bo.call(t.
childNodes):null,r,s?s.__e:t.firstChild,o,i),Ho(r,t.__k,i),t.__k.props.children=null}function Wo(e){function t(o){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,Dt(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),o.children}
return t.__c="__cC"+Io++,t.__=e,t.Provider=(t.Consumer=function(o,s){return o.children(s)}).contextType=t,t}M={__e:function(e,t,o,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw ht=0,e}},Mo=0,Ds=function(e){return e!=null&&e.constructor===We},
pt.prototype.setState=function(e,t){var o=this.__s;o&&o!=this.state||(o=this.__s=Ne({},this.state)),typeof e=="function"&&
(e=e(Ne({},o),this.props)),e&&(Ne(o,e),this.__v&&(t&&this.__k.push(t),Dt(this)))},pt.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),Dt(this))},pt.prototype.render=p,fe=[],ht=0,Oo=function(e,t){return e.__v.__b-t.__v.
__b},ut=Symbol(),Lo=/(PointerCapture)$|Capture$/i,jt=0,Bt={},Io=0;var Qo,Z,zo,Gt=Object.is,bt=0,en=[],yt=[],J=M,Vo=J.__r,Ko=J.diffed,Jo=J.__c,Yo=J.unmount;function Ve(e){var t=Qo++;J.__h&&
J.__h(Z,t,bt||e),bt=0;var o=Z.__H||(Z.__H={__:[],__h:[]});return o.__[t]||(o.__[t]={})}function A(e){return bt=1,zs(nn,e)}
function zs(e,t,o){var s,r=Ve(2);return r.t=e,r.__c||(r.__=[o?o(t):nn(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Gt(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=Z,Z.__f||(Z.__f=!0,Z.shouldComponentUpdate=(s=Z.shouldComponentUpdate,
function(i,a,c){var l=this.__H;if(!l)return!0;var m=!1,u=this.props!=i;if(l.__.some(function(f){f.__N&&(m=!0,Gt(f.__[0],
f.__N[0])||(u=!0))}),s){var h=s.call(this,i,a,c);return m?h||u:h}return!m||u}))),r.__}function re(e,t){var o=Ve(3);!J.__s&&
zt(o.__H,t)&&(o.__P=!0,o.__=e,o.u=t,Z.__H.__h.push(o))}function tn(e,t){var o=Ve(4);!J.__s&&zt(o.__H,t)&&(o.__P=!1,o.__=
e,o.u=t,Z.__h.push(o))}function he(e){return bt=5,Vs(function(){return{current:e}},[])}function Vs(e,t){var o=Ve(7);return zt(o.__H,t)&&(o.__=e(),o.__H=t),o.__}function ue(e){var t=Z.context[e.__c],o=Ve(9);return o.c=e,t?(o.__==null&&(o.__=!0,t.sub(Z)),t.props.value):e.__}function on(e){for(var t,o=[],s=function(){try{ze(t)}catch(r){e?J.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
o.push(t))}};t=yt.shift();)s();yt=o}function Ks(){var e;do for(on(1);e=en.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
ze),t.__h.some(Wt),t.__h=[]}catch(o){t.__h=[],J.__e(o,e.__v)}}while(yt.length)}J.__k=on,J.__r=function(e){Vo&&Vo(e);var t=e.
__c,o=t.__H;o&&(Z==t?t.__h=[]:(o.__h.some(ze),o.__h.some(Wt)),o.__h=[],o.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),Z=t,Qo=0},J.diffed=function(e){Ko&&Ko(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Xo(en.push(t)),t.__H.__.some(
function(o){o.u&&(o.__H=o.u)})),Z=null},J.__c=function(e,t){t.some(function(o){try{o.__h.some(ze),o.__h=o.__h.filter(function(s){
return!s.__||Wt(s)})}catch(s){o.__h=[function(){throw s}]}}),Jo&&Jo(e,t)},J.unmount=function(e){Yo&&Yo(e);var t,o,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(o===void 0){for(o=e.__;o&&(!o.__c||!o.__c.__P);)o=o.__;o=o&&
o.__c}r.__P=o,Xo(yt.push(r))}else ze(r)}catch(i){t=i}}),s.__H=void 0,t&&J.__e(t,s.__v))};var Zo=typeof requestAnimationFrame==
"function";function Js(e){var t=function(){clearTimeout(o),Zo&&cancelAnimationFrame(s),setTimeout(e)},o=setTimeout(t,35),
s=Zo&&requestAnimationFrame(t)}function Xo(e){e!=1&&zo==J.requestAnimationFrame||((zo=J.requestAnimationFrame)||Js)(Ks)}
function ze(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function Wt(e){e.__c=e.__()}function zt(e,t){return!e||
e.length!=t.length||t.some(function(o,s){return!Gt(o,e[s])})}function nn(e,t){return typeof t=="function"?t(e):t}var R=await(await fetch("settings.json")).json();R.nodes=R.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Re=e=>R.node_addresses?.[R.nodes.indexOf(e)]??location.host,Le={on:!1},Ys=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,
me={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},D=class extends Error{constructor(o,s,r=""){
super(o);this.status=s;this.reason=r}status;reason;get transient(){return this.status===0||this.status===429||this.status>=
500&&this.status!==501}},Oe=class extends D{constructor(){super("tidemark console does not answer",0)}};function Zs(e=[]){
let t=atob(e.find(({type:o})=>o==="google.rpc.ErrorInfo")?.value??"");return t[0]===`
`?t.slice(2,2+t.charCodeAt(1)):""}var Xs=15e3;async function _e(e,t,o){let s=new Headers(t&&{"Content-Type":"application\
/json"});s.set("Tidemark-Accept","withheld"),me.get()&&s.set("Authorization","Bearer "+me.get());let r,i;try{r=await fetch(
e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([o,AbortSignal.timeout(
Xs)])}),i=await r.text()}catch(l){throw l instanceof TypeError&&R.node_addresses&&e.startsWith("/")?new Oe:new D("the se\
rver does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused"));let a=r.
headers.get("Content-Type")??"",c="";if(a.includes("json")){let{message:l,detail:m,details:u}=JSON.parse(i);c=Zs(u),i=l??
m??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new D(i.trim(),
r.status,c)}var Vt=0,sn=[];function rn(e,t){Vt=R.nodes.indexOf(e),sn=t}function Qs(e){let t=R.nodes.map((o,s)=>(e+1+s)%R.
nodes.length);return t.find(o=>!sn.includes(R.nodes[o]))??t[0]}async function Kt(e,t,o){let s=Vt;try{return JSON.parse(await _e(
R.nodes[s]+e,t,o))}catch(r){throw r instanceof D&&r.transient&&!o.aborted&&(Vt=Qs(s),dispatchEvent(new Event("failed"))),
r}}async function _(e,t,o,s){let r="/tidemark.v1."+e;return Le.on&&Ys.test(e)&&(t={...t,consistency:{local:{}}}),s===void 0?
Kt(r,t,o):JSON.parse(await _e(s+r,t,o))}var Ie=(...e)=>t=>{if(!(t instanceof D&&e.includes(t.status)))throw t};function H(e,t={}){let o=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${o.size?"?"+o:""}`}var j=(e,t)=>{
location.hash=H(e,t)};function an(){let[e,t]=A(location.hash);re(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,o,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:o||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var er=Symbol.for("pv"),tr=0;function n(e,t,o,s,r,i){t||(t={});var a,c,l=t;if("ref"in l&&typeof e!="function")for(c in l={},t)c=="ref"?a=t[c]:l[c]=t[c];
var m={type:e,props:l,key:o,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:er,__v:--tr,__i:-1,__u:0};return(r||
i)&&(m.__source=r,m.__self=i),M.vnode&&M.vnode(m),m}var q=50,w=e=>n("span",{class:`badge ${e.tone??""}`,children:e.children}),k=e=>n("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),S=({of:e})=>e?n("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):n(p,{children:"\u2013"}),z=({id:e})=>n("a",{href:H("timeline",{id:e}),children:e}),ne=e=>n("a",{href:H(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),b=e=>n("section",{"aria-label":e.title,children:[
n("div",{class:"row heading",children:[n("h2",{children:e.title}),n("div",{class:"row",children:e.tools})]}),e.children]}),
X=e=>n("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),Q=({of:e})=>n("dl",{children:Object.
entries(e).map(([t,o])=>o?n(p,{children:[n("dt",{children:t}),n("dd",{children:o})]},t):null)}),or=new Map([["ARCHIVE_UN\
AVAILABLE","Only archived messages are out of reach."],["ARCHIVE_DAMAGED","These messages were not trimmed, and the node\
s' own data is intact."]]);function T({of:{data:e,error:t},children:o}){let s=t instanceof D?t:void 0,r=or.get(s?.reason??
"");return n(p,{children:[t&&n(k,{tone:s?.status===403?"warn":"bad",children:[t.message,s?.transient&&". Trying again",e!==
void 0&&". What follows is the last answer",".",r&&n(p,{children:[" ",r," ",n("a",{href:H("archive"),children:"See the a\
rchive"})]})]}),e!==void 0?o(e):!t&&n("p",{class:"soft","aria-busy":"true",children:"Loading\u2026"})]})}function x({name:e,
rows:t,columns:o,empty:s="None.",id:r}){if(!t.length)return n("p",{class:"soft",children:s});let i=Object.entries(o);return n(
"div",{class:"scroll",role:"group","aria-label":e,tabIndex:0,children:n("table",{"aria-label":e,children:[n("thead",{children:n(
"tr",{children:i.map(([a])=>n("th",{scope:"col",children:a}))})}),n("tbody",{children:t.map((a,c)=>n("tr",{children:i.map(
([l,m])=>n("td",{"data-label":l,children:n("div",{children:m(a)})}))},r?.(a)??c))})]})})}function G(...e){let t=JSON.stringify(
e),[o,s]=A({key:t,tokens:[]}),r=o.key===t?o.tokens:[],i=a=>(a||r.length>0)&&n("div",{class:"row",children:[n("button",{disabled:!r.
length,onClick:()=>s({key:t,tokens:r.slice(0,-1)}),children:"Previous"}),n("button",{disabled:!a,onClick:()=>s({key:t,tokens:[
...r,a]}),children:"Next"}),n("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??
"",buttons:i}}var Jt=e=>Object.fromEntries(new FormData(e)),Yt=({fields:e,values:t={},readOnly:o})=>n(p,{children:Object.
entries(e).map(([s,{label:r,hint:i,options:a,...c}])=>n("label",{children:[r,a?n("select",{name:s,disabled:o,children:a.
map(l=>n("option",{selected:l===t[s],children:l}))}):n("input",{name:s,defaultValue:t[s],placeholder:i,required:c.required,
readOnly:o,type:c.type,autocomplete:"off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),V=e=>n("form",{class:"row",onSubmit:t=>(t.
preventDefault(),e.send(Jt(t.currentTarget))),children:[n(Yt,{fields:e.fields,values:e.values}),n("button",{class:"prima\
ry",children:e.button})]});var ae=Wo(null),te=e=>ue(ae).caller.verbs.includes(e);function O({verb:e,label:t,...o}){let{caller:s,ask:r}=ue(ae);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${o.title}`,a=o.final?"final":void 0;return n("button",{class:a,"aria-l\
abel":i,onClick:()=>r(o),children:t??o.title})}function nr(e){return e instanceof D&&e.transient&&e.reason!=="ARCHIVE_UN\
AVAILABLE"?`The outcome is unknown: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function cn({action:e,
closed:t}){let o=he(null),[s]=A(()=>new AbortController),[r,i]=A(e.values??{}),[a,c]=A(),[l,m]=[a?.tone==="",a?.tone==="\
good"];tn(()=>o.current.showModal(),[]),re(()=>()=>s.abort(),[]);async function u(h){if(h.preventDefault(),l||m)return;let f=d=>c(
{tone:"",text:`${d} Closing this does not undo what was sent.`});f("Waiting for the cluster.");try{c({tone:"good",text:await e.
run(s.signal,r,f)})}catch(d){c({tone:"bad",text:nr(d)})}dispatchEvent(new Event("acted"))}return n("dialog",{ref:o,"aria\
-labelledby":"action","aria-describedby":"effect",onClose:t,children:n("form",{onSubmit:u,onInput:h=>i(Jt(h.currentTarget)),
children:[n("h2",{id:"action",children:e.title}),n("p",{id:"effect",children:e.effect}),n(Yt,{fields:e.fields??{},values:e.
values,readOnly:l||m}),n("h3",{children:"On the command line"}),n("pre",{children:e.command(r)}),n("div",{"aria-live":"p\
olite",children:a&&n(k,{tone:a.tone,children:a.text})}),n("div",{class:"row",children:[n("button",{type:"button",onClick:()=>o.
current.close(),children:a?"Close":"Cancel"}),e.run&&n("button",{class:e.final?"primary final":"primary","aria-disabled":l||
m,children:"Confirm"})]})]})})}var F=3e3;async function Ke(e,t){for(e&&await new Promise(o=>setTimeout(o,e));document.hidden;)await new Promise(o=>document.
addEventListener("visibilitychange",o,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function v(e,t=[],o=0){let s=JSON.
stringify(t),[r,i]=A({}),[a,c]=A(0);return re(()=>{let l=new AbortController,{signal:m}=l;addEventListener("acted",()=>c(
a+1),{signal:m});let u=r.key===s?r.data:void 0;return(async()=>{for(let h=0;;){await Ke(h,m);let f;if(await e(m,u).then(
d=>u=d,d=>f=d),m.aborted||(i({key:s,data:u,error:f}),h=f?f instanceof D&&f.transient?F:0:o,!h))return}})(),()=>l.abort()},
[s,o,a]),r.key===s?r:{}}var Je=class extends Error{constructor(o,s,r){super(s,r);this.reason=o}reason;name="DeviceError"};var ln={};function Zt(e,t,o){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new Je("UNSUPPORTED",`${s}There is no ${t} here: ${o}`)}function sr(e,t,o){if(e?.byteLength===t)return new Uint8Array(
e);throw new Je("INVALID_ARGUMENT",`${o} of setCryptography must return ${t} bytes`)}async function Xt(e){if(ln.sha256)return sr(await ln.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let o=Zt(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await o.digest("SHA-256",e))}var rr;var ge=e=>(rr??=new(Zt(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function be(e){let t="";for(let o of typeof e==
"string"?ge(e):e)t+=String.fromCharCode(o);return btoa(t)}function vt(e=""){let t=atob(e),o=new Uint8Array(t.length);for(let s=0;s<
o.length;s++)o[s]=t.charCodeAt(s);return o}function dn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function $e(e){let[t="",o=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(o.padEnd(
9,"0").slice(0,9))}function wt(e,t){for(let o=0,s=Math.min(e.length,t.length);o<s;o++)if(e.charCodeAt(o)!==t.charCodeAt(o))return e.codePointAt(
o)-t.codePointAt(o);return e.length-t.length}var mn=e=>be(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),qe=()=>mn(crypto.getRandomValues(new Uint8Array(
32))),Qt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",ge(e))),pn={client_id:R.oidc_client_id,redirect_uri:location.
origin+location.pathname,...R.oidc_resource&&{resource:R.oidc_resource}};async function fn(e,t){let{origin:o}=new URL(e);
if(![location.href,R.oidc_issuer,...R.oidc_origins??[],...R.search_urls??[]].some(i=>new URL(i).origin===o))throw new Error(
`the provider has an endpoint at ${o}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${o}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function hn(){let e=await fn(R.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==R.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function _n(){let e={state:qe(),verifier:qe(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await hn()).authorization_endpoint),o={...pn,response_type:"\
code",scope:R.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:mn(await Qt(e.verifier)),code_challenge_method:"\
S256",...R.oidc_audience&&{audience:R.oidc_audience}};for(let[s,r]of Object.entries(o))t.searchParams.set(s,r);location.
assign(t)}var un=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function gn(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let o=e.get("code");if(!o)throw un(
Object.fromEntries(e));let s=new URLSearchParams({...pn,grant_type:"authorization_code",code:o});s.set("code_verifier",t.
verifier);let r=await fn((await hn()).token_endpoint,{method:"POST",body:s}),i=R.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw un(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");me.set(i)}function bn(e,t){let o=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,l])=>[c,l]);o.has(s)||o.set(s,[]),o.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return o}var Ye=e=>e.reduce((t,o)=>t+o,0),ye=(e,t)=>e?.get(t)?.map(o=>o.
value)??[],Ze=(e,t)=>e?.has(t)?Ye(ye(e,t)):NaN,Pe=({from:e,to:t},o)=>Math.max(0,Ye(ye(t,o))-Ye(ye(e,o)));function Xe(e,t){
let o=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:l}of i.get(t+"_bucket")??[]){
let m=c.le==="+Inf"?1/0:Number(c.le);o.set(m,(o.get(m)??0)+a*l)}return kt(.99,[...o].sort(([s],[r])=>s-r))}function kt(e,t){
let o=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of o>0?t:[]){if(a>=o)return i===1/0?s:s+(i-s)*(o-r)/(a-r);[s,r]=[i,a]}
return NaN}var ve=e=>e.role==="MEMBER_ROLE_VOTER",Qe=(e,t)=>Date.parse(t.cluster_time??"")>Date.parse(e.due_at??""),et=5*6e4,eo=5e3,
yn=e=>"name of "+Re(e);function ir(e){let t=e.filter(i=>!i.name),s=(W(e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),
r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;for(let i of t)i.name=r??Re(i.path)}var St=({name:e,path:t})=>e===
Re(t)?e:`${e} (${Re(t)})`,to=({status:e,error:t})=>!e&&!(t instanceof D&&t.reason),Be=e=>e.every(to)?"No node answers":"\
No node gives its status";async function ar(e,t,o){let s={path:e,name:sessionStorage.getItem(yn(e))??""};try{s.status=await _(
"ClusterService/Status",{},t,e),s.name=s.status.node_id,sessionStorage.setItem(yn(e),s.name),s.metrics=o&&bn(await _e(e+
"/metrics",void 0,t),o)}catch(r){s.error=r}return s}async function ce(e,t){let o=AbortSignal.any([e,AbortSignal.timeout(
eo)]),s=await Promise.all(R.nodes.map(a=>ar(a,o,t)));if(s.every(a=>a.error instanceof Oe))throw new Oe;ir(s);let r=W(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&rn(s.find(a=>a.status===r).path,i),s}function W(e){let t=o=>2*Number(o.
term)+ +(o.role==="leader");return e.flatMap(o=>o.status??[]).sort((o,s)=>t(s)-t(o))[0]}function Tt(e,t){let o=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(o)),[i,a]=[r?.nodes[t].metrics,o.nodes[t].metrics];
return i&&a&&r!==o?[{from:i,to:a,seconds:(o.millis-r.millis)/1e3}]:[]}var ee=({alert:e})=>n("a",{href:H("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),tt=({
of:e})=>n(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,o)=>{if(o%2===0)return t;if(t[0]==="\
`")return n("code",{children:t.slice(1,-1)});if(t[0]==="*")return n("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return n("a",{href:H("runbook",{alert:r.slice(1)}),children:n(tt,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?n("code",{children:i}):n(p,{children:[n(tt,{of:s})," ",
n("span",{class:"soft",children:["(",i,")"]})]})})});function cr({of:e,name:t}){let[o,,...s]=e.split(`
`).map(i=>i.split("|").slice(1,-1).map(a=>a.trim())),r=o.map((i,a)=>[i,c=>n(tt,{of:c[a]})]);return n(x,{name:t,rows:s,columns:Object.
fromEntries(r)})}var vn=({of:e,name:t})=>n(p,{children:e.trim().split(/\n{2,}/).map(o=>{if(o[0]==="|")return n(cr,{of:o,
name:t});if(/^(```| {4})/.test(o))return n("pre",{children:o.replace(/^```.*\n?/gm,"")});let[s,...r]=o.split(/^\d+\. /m);
return n(p,{children:[s&&n("p",{children:n(tt,{of:s})}),r.length>0&&n("ol",{class:"steps",children:r.map(i=>n("li",{children:n(
tt,{of:i})}))})]})})}),wn=e=>e.toLowerCase().replaceAll(",","").replaceAll(" ","-");function kn({params:{alert:e=""}}){return n(
T,{of:v(t=>_e("runbooks.md",void 0,t)),children:t=>{let[o,...s]=t.replace(/^# .*/,"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.
exec(a)),i=r.filter(([,a])=>wn(a)===wn(e));return n(p,{children:[(i.length?i:r).map(([,a,c])=>n(b,{title:a,children:n(vn,
{of:c,name:a})})),n(b,{title:"For every alert",tools:n("a",{href:H("runbook"),children:"All runbooks"}),children:n(vn,{of:o,
name:"For every alert"})})]})}})}function lr({ended:e,readLocally:t}){let o=v(i=>ce(i),[],F).data,s=o&&W(o);if(re(()=>{s?.leader_id&&e()},[s]),!o||s?.leader_id)
return null;if(!s)return n(k,{tone:"bad",children:[Be(o),". ",n(ee,{alert:"TidemarkNodeDown"})]});let r=s.members.filter(
i=>!i.reachable).map(i=>i.node_id).join(", ");return n(k,{tone:"bad",children:["The cluster has no leader, so writes and\
 up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,n(ee,{alert:"TidemarkNoLeader"})," ",n("button",{onClick:t,
children:["Read what ",s.node_id," has"]})]})}function Sn({quiet:e}){let[t,o]=A(!1),[s,r]=A(Le.on);re(()=>{let a=()=>o(!0);
return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){Le.on=a,r(a),dispatchEvent(new Event(
"acted"))}return e?null:s?n(k,{tone:"warn",children:["Reads are local: they show what one node has, and may lack acknowl\
edged writes."," ",n("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?n(lr,{ended:()=>o(!1),readLocally:()=>i(
!0)}):null}var dr=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),g=e=>BigInt(e).toLocaleString("en"),$=(e,t)=>`${g(e)} ${t}${Number(
e)===1?"":"s"}`,we=e=>Number.isFinite(e)?dr.format(e):"\u2013";function B(e){let[t,o]=[Number(e),0];for(;t>=1e3&&o<5;o++)
t/=1024;return Number.isFinite(t)?`${we(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][o]}`:"\u2013"}function N(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${we(t/s[0])} ${s[1]}`:`${we(Math.round(t*1e5)/100)} ms`}var oo={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},De=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function ot(e){let t=0;if(De(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*oo[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t*1e3)/1e3}s`}function nt(e){if(!e)return"";let t=["d","h","m"].find(o=>parseFloat(e)%oo[o]===0);return t?parseFloat(
e)/oo[t]+t:e}var ke=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function C(...e){let t=o=>/^[\w@%+=:,./-]+$/.
test(o)?o:`'${o.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(o=>typeof o=="string").map(t)].join(" ")}var Tn=["reader","writer","moderator"],xn="PARTICIPANT_ROLE_",je=e=>e.slice(xn.length).toLowerCase(),An=e=>xn+e.toUpperCase(),
Nn=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),Cn=(e,t)=>!e.verbs.includes(t)&&!!e.participant_verbs?.
includes(t);function Fe(e,t){return t==="moderate"&&e.verbs.includes("revise")&&e.verbs.includes("append-as")?!0:Cn(e,t)?
!!e.participant&&Nn(e.participant.role,t):e.verbs.includes(t)}function Rn(e,t,o,s){if(!Cn(e,o))return"";if(!e.participant)
return`Only participants have ${o}, and ${t} is no participant of ${s}.`;let{role:r,first_seq_id:i}=e.participant,a=Nn(r,
o)?`sees it from #${g(i)} on`:`that role lacks ${o}`;return`${t} is a ${je(r)} in ${s}, and ${a}.`}var Ue="Participants \
need feature level 13, and the node that answers runs an older version",st=e=>e instanceof D&&(e.status===501||/unknown field "(with_)?participants"/.
test(e.message));function xt(e){throw st(e)?new Error(Ue):e}var no={Subject:e=>e.subject,Effect:e=>n(w,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>n(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&n(w,{children:"for \
participants"})]})};function ur(e,t,o,s){if(e.participants&&(!s||s.startsWith("_")))return!1;let r=e.scope.split("{sub}").
join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==
s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.includes(o)&&(e.deny||!a)||o==="inspect"&&
e.deny&&e.verbs.includes("read")||o==="moderate"&&(e.verbs.includes("revise")||e.verbs.includes("append-as"))?!0:e.verbs.
includes("admin")||a&&e.verbs.includes("audit")}async function mr(e,t){let o=async(i,a)=>(await _("AccessService/ListAcc\
ess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await o("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(i=>"role:"+i.role_assignment.
role);return(await Promise.all([e,"role:everyone",...s].map(i=>o("ACCESS_KIND_GRANTS",i)))).flat().map(i=>i.grant)}function pr({
principal:e,verb:t="read",timeline:o=""}){let[s,{caller:r}]=[te("admin"),ue(ae)],i=e??r.principal,a=v(async c=>{let l=await _(
"AccessService/Can",{principal:e,timeline:o},c);return{can:Fe(l,t),participation:Rn(l,i,t,o),grants:s&&!i.startsWith("_")?
await mr(i,c):void 0}},[e,t,o]);return n(T,{of:a,children:({can:c,participation:l,grants:m})=>n(p,{children:[n(k,{tone:c?
"good":"warn",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",o||"the cluster",". ",l]}),m?n(x,{name:"Rea\
sons",rows:m.filter(u=>ur(u,i,t,o)),columns:no,empty:"No grant applies."}):n("p",{class:"soft",children:"Only an admin s\
ees the grants behind this."}),n("p",{class:"soft",children:"Everything is denied unless a grant allows it. A grant that\
 denies wins, even over admin."}),n("pre",{children:C("can",t,o||!1,e&&`--principal=${e}`)})]})})}var $n=({params:e})=>n(
b,{title:"Who may do what, and why",children:[n(V,{fields:{principal:{label:"Can principal",hint:"you"},verb:{label:"do \
verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the whole cluster"}},values:e,button:"Ask",send:t=>j(
"access",t)}),e.verb&&n(pr,{...e})]});async function Nt(e,t){let{unconfirmed_members:o}=await _("AccessService/ChangeAccess",e,t).catch(xt);return o.length?`I\
t is in force, but not yet on ${o.join(", ")}.`:"It is in force on all members."}function At(e){let{token:t,buttons:o}=G(),
s=v(r=>_("AccessService/ListAccess",{kind:e.kind,page_size:q,page_token:t},r),[t]);return n(b,{title:e.title,tools:e.tools,
children:[n(T,{of:s,children:({records:r})=>n(x,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),o(s.data?.
next_page_token)]})}var Pn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),Mn="only for participants",En=e=>e.holds===Mn||
void 0,fr=n(O,{title:"Grant verbs",effect:"The subject is a principal, or role:NAME. For the whole cluster use the comma\
nd line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"Verbs",hint:"read,tail",required:!0},scope:{label:"\
Scope",hint:"conv/",required:!0},holds:{label:"Holds",options:["in the whole scope",Mn]}},command:e=>C("grant",e.subject||
"SUBJECT",Pn(e).join()||"VERBS",e.scope||"SCOPE",En(e)&&"--participants"),run:(e,t)=>Nt({grant:{subject:t.subject,verbs:Pn(
t),scope:t.scope,participants:En(t)}},e)}),hr=e=>n(O,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,
effect:e.deny?"What other grants allow is then allowed again.":"Streams that depend on it end.",command:()=>C("revoke",e.
subject,e.verbs.join(),e.scope||"--everywhere",e.exact&&"--exact",e.deny&&"--deny",e.participants&&"--participants"),run:t=>Nt(
{revoke:e},t)}),_r=n(O,{title:"Create a key",effect:"This page makes the key, and shows it once. The cluster gets only i\
ts hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Principal",required:!0},hours:{label:"Lifetime in ho\
urs",hint:"2160, or 90d",required:!0}},command:e=>C("key","create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,
`--lifetime=${De(e.hours||"DURATION")}`),run:async(e,{name:t,principal:o,hours:s})=>{if(!isSecureContext)throw new Error(
"the browser computes hashes only with https, or on localhost");let[r,i]=["tmk_"+qe(),ot(s)],a={name:t,principal:o,lifetime:i,
hash:be(await Qt(r))};return`${await Nt({create_key:a},e)} The key is ${r}`}}),gr=({params:e})=>n(p,{children:[n($n,{params:e}),
te("admin")?n(p,{children:[n(At,{title:"Grants",kind:"ACCESS_KIND_GRANTS",field:"grant",tools:fr,columns:{...no,Actions:hr}}),
n(At,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:_r,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>n(
S,{of:t.issued_at}),Expires:t=>t.expires_at?n(S,{of:t.expires_at}):"never",Actions:({name:t})=>n(O,{label:"Revoke",title:`\
Revoke the key ${t}`,effect:"It stops working, and its streams end.",command:()=>C("key","revoke",t),run:o=>Nt({revoke_key:t},
o)})}}),n("div",{class:"columns",children:[n(At,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignmen\
t",columns:{Principal:t=>t.principal,Role:t=>t.role}}),n(At,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",
field:"revocation",columns:{Principal:t=>t.principal,"Issued up to":t=>n(S,{of:t.not_before})}})]})]}):n("p",{class:"sof\
t",children:"The lists of keys and grants need the verb admin."})]}),On=({params:e})=>ue(ae).caller.method!=="anonymous"?
n(gr,{params:e}):n(b,{title:"You have not signed in",children:[n("p",{children:["Keys and grants need a cluster with cer\
tificates, and a principal. See ",n("code",{children:"docs/operate/security.md"}),"."]}),n("div",{children:n("button",{onClick:()=>dispatchEvent(
new Event("refused")),children:"Sign in"})})]});async function br(e){let t=AbortSignal.any([e,AbortSignal.timeout(eo)]),o=await Promise.allSettled(R.nodes.map(c=>_("Arc\
hiveService/GetArchiveStatus",{},t,c))),s=o.flatMap(c=>c.status==="fulfilled"?[c.value]:[]),r=o.flatMap(c=>c.status==="r\
ejected"?[c.reason]:[]),i=s.find(({node:c})=>c?.leader)??s[0];if(!i&&r[0].status===501)throw new D("the nodes are too ol\
d for an archive",501);if(!i)throw r[0];let a=o.flatMap((c,l)=>c.status==="fulfilled"?[]:[`The node at ${Re(R.nodes[l])}\
 is missing here: ${c.reason.message}.`]);return{status:i,nodes:s.flatMap(({node:c})=>c??[]),errors:a}}var Ln=e=>e.runs!==
"0"||e.garbage_objects!=="0"||e.policies>0;function In({garbage_since:e},t){return(Date.parse(t.cluster_time??"")-Date.parse(
e??""))/1e3>parseFloat(t.node?.grace??"")+3600}function yr({status:e,nodes:t}){let o=[];for(let{node_id:s,configured:r,failing_since:i,
failure:a,damaged_reads:c}of t)if(!r&&Ln(e)?o.push([`${s} was started without --archive.`,"TidemarkArchiveFails"]):i&&o.
push([`The archive fails for ${s}${a&&": "+a}.`,"TidemarkArchiveFails"]),c!=="0"){let l=$(c,"read");o.push([`Since its s\
tart, ${s} has met a lost or damaged object in ${l}.`,"TidemarkArchiveDamaged"])}return e.owners.some(s=>In(s,e))&&o.push(
["Garbage is overdue. It may hold text that was removed.","TidemarkArchiveGarbageOverdue"]),o}function vr({status:e,nodes:t,
errors:o}){let s=yr({status:e,nodes:t,errors:o}),r=new Set(t.map(i=>i.location).filter(Boolean));return n(p,{children:[s.
map(([i,a])=>n(k,{tone:"bad",children:[i," ",n(ee,{alert:a})]})),r.size>1&&n(k,{tone:"warn",children:"The nodes have dif\
ferent locations. They must lead to one place."}),o.map(i=>n(k,{tone:"warn",children:i})),n(b,{title:"Contents",children:n(
Q,{of:{Location:r.size>0&&n("code",{children:[...r].join(", ")}),Entries:g(e.entries),Objects:`${g(e.runs)}, with ${B(e.
stored_bytes)}`,Garbage:$(e.garbage_objects,"object"),"Policies that archive":n("a",{href:H("policies"),children:e.policies||
"none"}),"Timelines that wait":e.node?.leader&&g(e.node.waiting_timelines)}})})]})}var wr={Node:e=>n(p,{children:[e.node_id,
" ",e.leader&&n(w,{children:"leader"})]}),Archive:e=>e.configured?e.failing_since?n(p,{children:[n(w,{tone:"bad",children:"\
fails"})," since ",n(S,{of:e.failing_since})]}):n(w,{tone:"good",children:"no failure"}):n(w,{tone:"warn",children:"none"}),
Grace:e=>e.configured&&N(e.grace),Cache:e=>B(e.cache_bytes),"Runs archived":e=>g(e.archived_runs),"Runs thawed":e=>g(e.thawed_runs),
Requests:e=>`${g(e.requests)}, ${g(e.failed_requests)} failed`},kr=({id:e})=>n(O,{final:!0,verb:"admin",label:"Adopt",title:`\
Adopt ${e}`,effect:`This says that the cluster is gone for good. This one then deletes those of its objects that it does\
 not
      need itself. Never do it on a copy beside the live cluster.`,command:()=>C("archive","adopt",e),run:t=>_("ArchiveS\
ervice/AdoptArchive",{owner:e},t).then(()=>"It is adopted.")}),Sr=({status:e})=>n(b,{title:"Owners of objects",children:[
n("p",{class:"soft",children:"After a restore or a recovery, no object of the former cluster is deleted until it is adop\
ted."}),n(x,{name:"Owners",rows:e.owners,id:t=>t.id,empty:"No object was written yet.",columns:{Cluster:t=>n("code",{children:t.
id}),State:t=>t.own?"this cluster":t.adopted_at?n(p,{children:["adopted ",n(S,{of:t.adopted_at})]}):n(p,{children:[n(w,{
tone:"warn",children:"not adopted"})," ",n(kr,{...t})]}),"Oldest garbage":t=>n(S,{of:t.garbage_since}),"Deletion due":t=>n(
p,{children:[n(S,{of:t.deletion_due_at})," ",In(t,e)&&n(w,{tone:"bad",children:"overdue"})]})}})]}),Tr=`tidemark archive\
 verify
tidemark archive thaw PREFIX
tidemark archive collect`,qn=()=>n(T,{of:v(br,[],F),children:e=>!Ln(e.status)&&!e.nodes.some(t=>t.configured)?n(k,{children:[
"This cluster has no archive. To keep old messages in an object store, start all nodes with ",n("code",{children:"--arch\
ive"}),", and set a ",n("a",{href:H("policies"),children:"policy"})," that archives."]}):n(p,{children:[n(vr,{...e}),n(b,
{title:"Nodes",children:[n(x,{name:"Nodes",rows:e.nodes,id:t=>t.node_id,columns:wr}),n("small",{class:"soft",children:"T\
he counts begin at each node's start."})]}),n(Sr,{status:e.status}),n(b,{title:"Long jobs",children:[n("p",{children:"Th\
e command line reads all objects, brings messages back, and looks for orphans."}),n("pre",{children:Tr})]})]})});var Bn=({of:e})=>e.setting_differences?.length?n(b,{title:"Settings that differ",tools:n(ee,{alert:"TidemarkSettingsDiff\
er"}),children:n(x,{name:"Settings that differ",rows:e.setting_differences,id:t=>t.flag,empty:"None.",columns:{Flag:t=>n(
"code",{children:t.flag}),"Nodes that agree":t=>t.groups.map(o=>`(${o.node_ids.join(", ")})`).join(" and "),"Unchanged f\
or":t=>N(t.unchanged_for)}})}):null,Dn=({of:e})=>e.deadlines?.length?n(b,{title:"Credentials to renew",tools:n(ee,{alert:"\
TidemarkCredentialExpires"}),children:n(x,{name:"Credentials to renew",rows:e.deadlines,empty:"None.",columns:{Kind:t=>t.
kind,Name:t=>n("strong",{children:t.name}),"Held by":t=>t.holder,Expires:t=>n(S,{of:t.expires_at}),Left:t=>{let o=(Date.
parse(t.expires_at??"")-Date.parse(e.cluster_time??""))/1e3;return o>0?N(Math.ceil(o)):n(w,{tone:"bad",children:"expired"})}}})}):
null,Ct=({of:e})=>e?.backup_schedules?.length?n(b,{title:"Schedules of backups",tools:n(ee,{alert:"TidemarkBackupOverdue"}),
children:n(x,{name:"Schedules of backups",rows:e.backup_schedules,id:t=>t.name,empty:"None.",columns:{Schedule:t=>n("str\
ong",{children:t.name}),State:t=>Qe(t,e)?n(w,{tone:"bad",children:"overdue"}):t.failed_at?n(w,{tone:"warn",children:"the\
 last run failed"}):n(w,{tone:"good",children:"on time"}),Every:t=>N(t.every),"Restore point":t=>t.restore_point?n(S,{of:t.
restore_point}):"none","Overdue after":t=>n(S,{of:t.due_at})}})}):null;var rt=class{#e;constructor(t){this.#e=Array.from(t,o=>o.charCodeAt(0))}raw(t){for(let o of t)this.#e.push(o);return this}fixed(t,o){
let s=atob(t??"");for(let r=0;r<o;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let o=BigInt(t);return this.u32(Number(BigInt.asUintN(32,o>>32n))).u32(Number(BigInt.asUintN(
32,o)))}text(t=""){let o=ge(t);return this.u32(o.length).raw(o)}async hash(t){return be((await Xt(new Uint8Array(this.#e))).
subarray(0,t))}},jn=e=>new rt(`tidemark timeline 1
`).raw(ge(e)).hash(16);async function xr(e){if(e.revision)return e.revision.original_content_hash??"";if(e.withheld)return e.withheld.content_hash??
"";let t=Object.entries(e.attributes??{}).sort(([s],[r])=>wt(s,r)),o=new rt(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)o.text(s).text(r);return e.client_time?o.raw([1]).u64($e(e.
client_time)):o.raw([0]),o.raw(await Xt(vt(e.payload))).hash(32)}async function Ar(e,t){let{source:o,revises:s}=t;if(!o&&
s?.compacted)return t.digest??"";let r=new rt(`tidemark ${o?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?$e(t.server_time):1n<<63n).text(t.message_id),o?r.text(o.timeline).
u64(o.seq_id).fixed(o.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await xr(
t),32).raw([0]),r.hash(16)}async function Fn(e,t){let o=await Ar(e,t).catch(()=>"");return!!o&&o===t.digest}var so=2e3,Nr="which was trimmed or deleted, or edited after this inbox had left";function Se(e){let{data:t}=v(s=>_("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),o=t?Fe(t,e.verb):Le.on;return e.on||o?n(X,{on:e.on,set:e.set,children:"\
Show payloads"}):t?n("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function it(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(vt(e))}catch{return}}function Cr({of:e}){let[t,o]=[it(e),B(dn(e))],s=i=>i.length>so?`${i.slice(
0,so)}\u2026 (${o})`:i;if(t!==void 0)return n("div",{class:"payload",children:s(t)});let r=ke(e.slice(0,2*so));return n(
"details",{children:[n("summary",{children:["Binary, ",o]}),n("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var Rt=e=>Object.
entries(e).map(([t,o])=>`${t}=${o}`).join(`
`);function Rr({of:e}){let{timeline:t,source:o,revision:s,revises:r,silent:i,withheld:a,expires_at:c,thread_seq_id:l}=e,
m=s?.expired?"expired":"redacted",u=r?.compacted?"compacted":r?.superseded?"superseded":r?.gone&&"trimmed";return n(p,{children:[
o&&n("div",{children:o.gone?`From ${o.timeline} #${o.seq_id}, ${Nr}`:n(p,{children:["From ",n(ne,{timeline:o.timeline,seq:o.
seq_id,children:[o.timeline," #",o.seq_id]})]})}),r&&!r.compacted&&n("div",{children:[r.expired?"Expiry of ":r.redacted?
"Redacts ":"Edits ",n(ne,{timeline:o?.timeline??t,seq:r.seq_id})]}),!r&&Number(l)>0&&n("div",{children:["In the thread o\
f ",n(ne,{timeline:o?.timeline??t,seq:l})]}),c&&!Un(e)&&n("div",{children:["Expires ",n(S,{of:c})]}),i&&n(w,{children:"s\
ilent"}),a&&n(w,{tone:"warn",children:"expired"}),u&&n(w,{children:u}),s&&n(w,{tone:"warn",children:s.redacted?m:`revisi\
on ${s.revision}`})]})}var Un=({source:e,revision:t,revises:o,withheld:s})=>s||e?.gone||t?.redacted||o?.redacted||o?.superseded||
o?.gone,Ee=({of:e,shown:t})=>n(p,{children:[n(Rr,{of:e}),t?n(p,{children:[n(Cr,{of:e.payload}),n("div",{class:"payload s\
oft",children:Rt(e.attributes)})]}):!Un(e)&&n("div",{class:"soft",children:"masked"})]});var $t="_audit/admin",Pt=async(e,t,o)=>await _("TimelineService/Read",{timeline:$t,limit:t,...e?{before_seq_id:e}:{newest:!0}},
o).catch(Ie(404))??null,ro=n("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function io(e){let[t,o]=[it(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(o)?t.slice(0,-o.length):
t}var at={SeqId:e=>e.seq_id,Time:e=>n(S,{of:e.server_time}),Who:e=>n(p,{children:[e.sender,n("br",{}),n("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>n(w,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:io};async function Hn(e,t){if(!isSecureContext)throw new Error("\
Not verified: the browser computes hashes only with https, or on localhost");for(let o of t.messages){if(o.revision||o.revises||
o.source||!await Fn(e,o))throw new Error(`The digest chain is broken at #${o.seq_id}`);e=o.digest}return e}function $r(){
let[e,t]=A(""),o=v(async s=>{let r=(await _("TimelineService/GetTimeline",{timeline:$t},s)).timeline,i=r.first_seq_id===
"1"?await jn($t):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let l=Math.min(1e3,c-a+
1),m=await _("TimelineService/Read",{timeline:$t,from_seq_id:String(a),limit:l},s);i=await Hn(i,m),a+=m.messages.length||
l,t(`Verified up to ${g(a-1)} of ${g(c)}.`),await Ke(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return n(p,{children:[!o.data&&!o.error&&n("p",{class:"soft",children:e}),n(T,{of:o,children:s=>n(
k,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",n("c\
ode",{children:ke(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function Gn(){
let[e,t]=A(0),{token:o,buttons:s}=G(),r=v(async a=>{let c=await Pt(o,q,a);return c?{...c,broken:await Hn(c.previous_digest,
c).then(()=>"",l=>l.message)}:null},[o]),i=r.data&&n("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return n(
b,{title:"Administrative acts",tools:i,children:[e>0&&n($r,{},e),n(T,{of:r,children:a=>a?n(p,{children:[a.broken?n(k,{tone:"\
bad",children:[a.broken,"."]}):n(k,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),n(x,{name:"Acts",rows:a.messages.toReversed(),columns:at})]}):ro}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var Wn=500,Pr=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,Et="rpc_backup_restore_point_timestamp_seconds";function le(e){let[,t,o,s,
r,i]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)( if stored)?|may be stale))?$/s.exec(io(e));return{
kind:t,index:o,size:s,complete:r,ifStored:i,stale:!!o&&!r}}async function ao(e){let t;for(let[o,s]=["",0];s<Wn;s+=100){let r=await Pt(
o,100,e);for(let i of r?.messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!le(i).stale&&!le(
i).ifStored){let{complete:a}=le(i);return a?{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}
if(!r?.has_more)break;o=r.first_seq_id}return{noneSince:t}}function co(e,t={}){let o=e.flatMap(c=>ye(c.metrics,Et)),s=e.
map(({status:c})=>Date.parse(c?.restore_point??"")||0),r=Math.max(t.point??0,...s,...o.map(c=>1e3*c));if(r)return{point:r};
let a=o.length>0&&o.length===W(e)?.members.length?Math.max(...e.map(({status:c})=>Date.parse(c?.started_at??""))):NaN;return{
noneSince:t.noneSince??(a||void 0)}}var lo=({point:e,noneSince:t},o)=>(Date.parse(W(o)?.cluster_time??"")-(e??t??NaN))/1e3;
function uo({of:e,nodes:t}){let o=r=>n(S,{of:new Date(r).toISOString()}),s=lo(e,t);return e.point?n(p,{children:[o(e.point),
s>=0&&`, ${N(Math.round(s)||1)} ago`]}):n(p,{children:["not known",e.noneSince&&n(p,{children:["; no complete backup sin\
ce ",o(e.noneSince)]})]})}function Er(){let e=te("audit"),t=v(async s=>e?ao(s):{}),o=v(s=>ce(s,RegExp(Et)));return n(T,{
of:o,children:s=>{let r=co(s,t.data);return n(p,{children:[n(k,{tone:r.point?"":"warn",children:[n("strong",{children:["\
Restore point: ",n(uo,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledged before that momen\
t, if the files were kept. The audit trail says only what the nodes have sent."]}),n(Ct,{of:W(s)})]})}})}function Mr(e){
let t=[],o=r=>[r.attributes.node,r.attributes.from,r.sender,le(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type===
"backup"||i.type==="restore").reverse()){if(r.attributes.outcome!=="begun")s.add(o(r));else if(s.delete(o(r)))continue;t.
push(r)}return t}var Or={Time:at.Time,Who:at.Who,Act:e=>n(p,{children:[e.type,n("br",{}),n("small",{class:"soft",children:le(
e).kind})]}),Outcome:at.Outcome,Node:e=>e.attributes.node,"Log index":e=>le(e).index&&g(le(e).index),Size:e=>le(e).size&&
B(le(e).size),"Complete as of":e=>{let{complete:t,stale:o}=le(e);return o?n(w,{tone:"warn",children:"may be stale"}):t&&
n(S,{of:t})}};function zn(){let{token:e,buttons:t}=G(),o=v(s=>Pt(e,Wn,s),[e]);return n(p,{children:[n(Er,{}),n(b,{title:"\
Backups and restores",children:[n(T,{of:o,children:s=>s?n(p,{children:[n("p",{class:"soft",children:["From #",s.first_seq_id,
" to #",s.last_seq_id," of the audit trail."]}),n(x,{name:"Backups",columns:Or,empty:"None in this part of the trail.",rows:Mr(
s.messages)})]}):ro}),t(o.data?.has_more?o.data.first_seq_id:void 0)]}),n(b,{title:"Take one",children:[n("p",{children:[
"A backup has every message, so only the command line takes one. See ",n("code",{children:"tidemark backup --help"}),"."]}),
n("pre",{children:Pr})]})]})}function Lr(e){if(e instanceof D&&(e.status===501||e.reason==="UPGRADE_INCOMPLETE"))return null;throw e}var Ir=({of:e})=>n(
Q,{of:{Unread:`${$(e.unread,"message")} in ${$(e.unread_dialogs,"dialog")}`,Badge:`${$(e.badge,"message")} in ${$(e.badge_dialogs,
"dialog")}, without the muted ones`}}),qr=e=>n("div",{class:"row",children:[e.pinned&&n(w,{children:"pinned"}),e.muted&&
n("span",{children:[n(w,{children:"muted"}),e.muted_until&&n(p,{children:[" until ",n(S,{of:e.muted_until})]})]}),e.notification_level===
"NOTIFICATION_LEVEL_NAMED_MENTIONS"&&n(w,{children:"only mentions by name"}),e.notification_level==="NOTIFICATION_LEVEL_\
NOTHING"&&n(w,{children:"no notifications"}),e.threads&&e.threads.count!=="0"&&n(w,{children:$(e.threads.count,"unread t\
hread")}),e.marked_unread&&n(w,{children:"marked unread"}),e.hidden&&n(w,{children:"hidden"}),e.role==="PARTICIPANT_ROLE\
_UNSPECIFIED"&&n(w,{children:"no participant"})]});function Vn({user:e}){let[t,o]=A(!1),{token:s,buttons:r}=G(e,t),i={user:e,
with_hidden:t,page_size:q,page_token:s},a=v(c=>_("TimelineService/ListDialogs",i,c).catch(Lr),[i]);return n(b,{title:`Di\
alogs of ${e}`,tools:n(X,{on:t,set:o,children:"Hidden ones too"}),children:[n(T,{of:a,children:c=>c?n(p,{children:[c.totals&&
n(Ir,{of:c.totals}),n(x,{name:"Dialogs",rows:c.dialogs,id:l=>l.timeline,empty:"None that you may see.",columns:{Timeline:l=>n(
z,{id:l.timeline}),Unread:l=>g(l.unread),"Read up to":l=>`${g(l.read_seq_id)} of ${g(l.last_seq_id)}`,Active:l=>n(S,{of:l.
active_at}),State:qr}})]}):n(k,{children:"Dialogs need feature level 16, and the upgrade to it is not complete."})}),r(a.
data?.next_page_token),n("pre",{children:C("dialogs",t&&"--hidden",e.startsWith("-")&&"--",e)})]})}var po=({user:e})=>n("a",{href:H("conversations",{user:e}),children:e});function Kn(e){let{token:t,buttons:o}=G(e),s=v(async r=>{
try{let i={...e,page_size:q,page_token:t};return await _("TimelineService/ListParticipants",i,r).catch(Ie(404))??{participants:[],
next_page_token:""}}catch(i){if(st(i))return null;throw i}},[e,t]);return{page:s,buttons:o(s.data?.next_page_token)}}var Jn={
Role:e=>je(e.role),"Sees from":e=>`#${g(e.first_seq_id)}`,Joined:e=>n(S,{of:e.joined_at})};async function Yn(e,t){let{conversation:o}=await _(
"TimelineService/SetParticipants",e,t).catch(xt);return o?`It is done. ${e.timeline} has ${$(o.count,"participant")}.`:"\
It is done."}var mo="all messages";function Zn(e,t,o,s){return{fields:{...t,role:{label:"Role",options:Tn},sees:{label:"\
Sees",options:[o,mo]},...!s.user&&{earlier:{label:"Earlier messages are",options:["unread","read"]}}},values:s,command:({
user:r=s.user,role:i,sees:a,earlier:c})=>C("participants",e,`--add=${r||"USER"}`,`--role=${i}`,a===mo&&"--history=all",c===
"read"&&"--mark-read"),run(r,{user:i=s.user,role:a,sees:c,earlier:l}){let m=c===mo?"1":"0",u=l==="read"||void 0;return Yn(
{timeline:e,add:[{user:i,role:An(a),first_seq_id:m,mark_read:u}]},r)}}}var Br=({timeline:e})=>n(O,{title:"Add a particip\
ant",effect:"The user gets what the grants for participants allow. History that it is given stays until it is removed.",
...Zn(e,{user:{label:"User",required:!0}},"new messages",{role:"writer"})}),Dr=({timeline:e,user:t,role:o})=>n("div",{class:"\
row",children:[n(O,{label:"Change",title:`Change the participant ${t}`,effect:"A participant keeps the history that it h\
as. If the user has left meanwhile, this adds it again.",...Zn(e,{},"the same messages",{user:t,role:je(o)})}),n(O,{label:"\
Remove",title:`Remove the participant ${t}`,final:!0,effect:"Its subscriptions end, its read marks are deleted, and noth\
ing that is written afterwards reaches it.",command:()=>C("participants",e,`--remove=${t}`),run:s=>Yn({timeline:e,remove:[
t]},s)})]}),jr=({of:e})=>n(Q,{of:{Count:`${$(e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to t\
he inbox of each participant":"off: participants read the timeline itself",Delivers:e.fan_out&&(e.always_fan_out?"every \
append":"the appends that ask for fan-out"),"Read marks":e.private_read_marks?"private":"shown to all participants",Deletions:e.
private_deletions&&"private: nobody learns that another has cleared or hidden the conversation",Threads:e.collapsed_threads&&
"collapsed: replies count only for their followers",Direct:e.direct&&"at most two participants, who can block each other",
Reactions:e.quiet_reactions&&"quiet: only their sender and the author get them in the inbox","Allowed reactions":!!e.reaction_limits?.
keys.length&&e.reaction_limits.keys.join(" "),"Reactions of a user":!!e.reaction_limits?.per_user&&`at most ${e.reaction_limits.
per_user} on one message`,"Becomes a channel":e.fan_out&&!!e.channel_above&&`above ${$(e.channel_above,"participant")}`}});
function Xn({timeline:e}){let{page:t,buttons:o}=Kn({timeline:e}),s=v(i=>_("AccessService/Can",{timeline:e},i),[e]).data,
r=!!t.data&&!!s?.verbs.includes("recipients");return n(b,{title:"Participants",tools:r&&n(Br,{timeline:e}),children:[n(T,
{of:t,children:i=>i?n(p,{children:[i.conversation&&i.conversation.version!=="0"&&n(jr,{of:i.conversation}),n(x,{name:"Pa\
rticipants",rows:i.participants,id:a=>a.user,empty:"Nobody.",columns:{User:a=>n(po,{user:a.user}),...Jn,...r&&{Actions:Dr}}})]}):
n(k,{children:[Ue,"."]})}),o]})}function Fr({user:e}){let{page:t,buttons:o}=Kn({user:e});return n(b,{title:`Conversation\
s of ${e}`,children:[n(T,{of:t,children:s=>s?n(x,{name:"Conversations",rows:s.participants,empty:"None that you may see.",
columns:{Timeline:r=>n(z,{id:r.timeline}),...Jn}}):n(k,{children:[Ue,"."]})}),o,n("pre",{children:C("participants",`--us\
er=${e}`)})]})}var Qn=({params:{user:e}})=>n(p,{children:[n(V,{fields:{user:{label:"User",required:!0}},values:{user:e},
button:"List",send:t=>j("conversations",t)}),e?n(p,{children:[n(Vn,{user:e}),n(Fr,{user:e})]}):n("p",{class:"soft",children:"\
Name a user to see its dialogs, and where it is a participant."})]});var Ur=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${je(e)}, and sees from #${g(t)}`;
function Hr({timeline:e,appended:t,participant:o,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return o?n(
p,{children:[n(po,{user:o.user})," ",Ur(o)]}):t?n(p,{children:["appended ",n(ne,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}async function fo(e,t,o){try{let s={...e,with_participants:!t||
void 0};return{...await Kt("/v1/changes",s,o),old:t}}catch(s){if(t||!st(s))throw s;return fo(e,!0,o)}}async function Gr(e,t,o){
let s=o&&!o.more?{position:o.position}:{now:!0},r=await fo({...e,...s},!!o?.old,t);return{changes:[...r.changes.toReversed(),
...o?.changes??[]].slice(0,q),position:r.position,more:"position"in s&&!r.caught_up,old:r.old}}async function Wr(e,t,o){
let s=await fo({...e,position:t||void 0},!1,o),[r,i]=[s.changes.slice(0,q),s.changes.length>q],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up,old:s.old}}function es({params:{prefix:e}}){let[[t,o],[s,r]]=[A(!0),A(!1)],
{token:i,buttons:a}=G(e,t),c={prefix:e,without_content:!s},l=v((u,h)=>t?Gr(c,u,h):Wr(c,i,u),[c,t,i],t?F:0);return n(p,{children:[
n(V,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:u=>j("changes",u)}),n(b,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:n(p,{children:[n(X,{on:t,set:o,children:"Live"}),n(Se,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[n(T,{of:l,children:({changes:u,more:h,old:f})=>n(p,{children:[f&&n(k,{children:[
Ue,"."]}),t&&h&&n(k,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),n(x,{name:"C\
hanges",rows:u,id:d=>d.position,empty:"No change yet.",columns:{Timeline:d=>n(z,{id:d.timeline}),Change:Hr,Time:d=>(d.appended??
d.changed_at)&&n(S,{of:d.appended?.server_time??d.changed_at}),Sender:d=>d.appended?.sender??d.actor,Content:d=>d.appended&&
n(Ee,{of:d.appended,shown:s})}})]})}),!t&&a(l.data?.more?l.data.position:void 0)]})]})}var He=e=>Number(e.uptime_millis);function zr(e,t){let[o,s]=[(He(t)-He(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},l)=>{let m=e.stages[l];return{gateway:t.gateway,
stage:i,messages:a,seconds:o,rate:r(m.messages,a)/o,buckets:s.map((u,h)=>[u,r(m.buckets[h],c[h])])}})}function Vr(e){let t=he(
[]);return t.current=e.map(o=>[...(t.current.find(s=>s[0].gateway===o.gateway)??[]).filter(s=>He(s)<He(o)&&He(s)>He(o)-et),
o]),t.current.flatMap(o=>zr(o[0],o.at(-1)))}function ts({of:e}){let t=Vr(e.figures),o=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":g(r);return n(p,{children:[n(b,{title:"Gateways",children:n(x,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?n(w,{tone:"bad",children:"s\
ilent"}):n(w,{tone:"good",children:"answers"}),Sessions:r=>s(o(r)?.sessions),Slow:r=>s(o(r)?.slow_sessions),Up:r=>N(Number(
o(r)?.uptime_millis)/1e3)}})}),t.length>0&&n(b,{title:"Delivery",children:[n(x,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>g(r.messages),"A second":r=>we(r.rate),p50:r=>N(kt(.5,r.buckets)),p99:r=>N(
kt(.99,r.buckets)),Over:r=>N(r.seconds||NaN)}}),n("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var Mt=e=>`${e.user}#${e.device}`;function Kr({of:e}){let t=v(async o=>{let{sessions:s}=await _("SessionService/ListSess\
ions",{user:e.user,limit:1e3},o),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await _("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},o).catch(Ie(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[Mt(e)]);return n(b,{title:`Position of ${Mt(e)}`,children:n(T,{of:t,children:o=>n(x,{name:"Po\
sitions",rows:o,empty:"It follows no timeline.",columns:{Timeline:s=>n(z,{id:s.timeline}),"Pushed up to":s=>g(s.last_seq_id),
Head:s=>s.head?g(s.head):"empty, or not yours to see",Behind:s=>s.head&&g(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var Jr=({
of:{user:e,device:t}})=>n(O,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>C("session","close",e,t),run:async o=>(await _(
"SessionService/CloseSession",{user:e,device:t},o)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function os({params:e}){let{user:t,timeline:o}=e,[[s,r],[i,a]]=[A(!1),A()],{token:c,buttons:l}=G(t,o,s),m={user:t,
timelines:o?[o]:[],slow_only:s,limit:q,with_figures:!0,...JSON.parse(c||"{}")},u=v(d=>_("SessionService/ListSessions",m,
d),[m],F),h=u.data?.truncated?u.data.sessions.at(-1):void 0,f=he(void 0);return f.current=u.data??f.current,n(p,{children:[
f.current&&n(ts,{of:f.current}),i&&n(Kr,{of:i}),n(b,{title:"Sessions",tools:n(X,{on:s,set:r,children:"Slow ones only"}),
children:[n(V,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:d=>j("device\
s",d)}),n(T,{of:u,children:({sessions:d})=>n(x,{name:"Sessions",rows:d,id:Mt,columns:{User:y=>y.user,Device:y=>y.device,
Gateway:y=>`${y.gateway}, by ${y.transport}`,App:y=>y.app_version,Age:y=>N(Number(y.age_millis)/1e3),Unsent:y=>n(p,{children:[
B(y.unsent_bytes)," ",y.slow&&n(w,{tone:"warn",children:"slow"})]}),Actions:y=>n("div",{class:"row",children:[n("button",
{"aria-label":`Position of ${Mt(y)}`,onClick:()=>a(y),children:"Position"}),n(Jr,{of:y})]})}})}),l(h&&JSON.stringify({after_user:h.
user,after_device:h.device}))]})]})}var oe=e=>e.at(-1).nodes,Y=e=>t=>oe(t).filter(o=>e(s=>Ze(o.metrics,s),o)).map(o=>o.name),ct=e=>t=>oe(t).filter((o,s)=>Tt(
t,s).some(e)).map(o=>o.name),ns=e=>t=>oe(t).filter((o,s)=>e(t.map(r=>r.nodes[s]))).map(o=>o.name),ss=e=>oe(e).some(({status:t})=>t?.
leader_id),Yr=e=>oe(e).some(({status:t})=>t?.backup_schedules?.some(o=>!Qe(o,t))),ho=e=>1-e("disk_free_bytes")/e("disk_s\
ize_bytes"),Zr=e=>oe(e).flatMap(({status:t})=>t?.standby?[]:t?.members??[]).filter(t=>!t.reachable&&!t.standby).map(t=>t.
node_id),rs=e=>t=>(W(oe(t))?.members??[]).filter(e).map(o=>o.node_id),Xr=e=>{let t=W(oe(e))?.members.filter(o=>o.standby&&
!o.reachable)??[];return oe(e).filter(o=>to(o)&&!t.some(s=>s.node_id===o.name)).map(St)},is=e=>t=>{let o=W(oe(t));return(o&&
e(o))??[]},Qr=e=>t=>oe(t).flatMap(({metrics:o})=>(o?.get("job_held")??[]).map(s=>s.labels.name).filter(s=>e(r=>o.get(r)?.
find(i=>i.labels.name===s)?.value??NaN))),ei=[["TidemarkNodeDown","critical","A node does not answer.",Xr],["TidemarkMem\
berUnreachable","critical","A member is not reached by another one.",Zr],["TidemarkNoLeader","critical","The cluster has\
 no leader, and takes no writes.",e=>W(oe(e))&&!ss(e)?["cluster"]:[]],["TidemarkStandstill","critical","A node has work,\
 and makes no progress.",ns(e=>e.some(t=>ye(t.metrics,"raft_standstill_seconds").some(o=>o>5)))],["TidemarkDiskAlmostFul\
l","critical","A disk is more than 90 % full, or close to the reserve of its node.",Y(e=>ho(e)>.9||e("disk_free_bytes")<
4*e("disk_reserve_bytes"))],["TidemarkSnapshotBlocked","critical","A node needs a snapshot, and cannot get one.",Y(e=>e(
"raft_snapshot_blocked")===1)],["TidemarkNodeRestarts","warning","A node ends and starts again and again.",ns(e=>new Set(
e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["TidemarkLeaderChanges","warning","The leader changes again and agai\
n.",ct(e=>Pe(e,"raft_leader_changes_total")>12)],["TidemarkFollowerLags","warning","A node is more than ten seconds behi\
nd the leader.",e=>ss(e)?Y(t=>t("raft_staleness_seconds")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred sy\
ncs of the log takes more than 100 ms.",ct(e=>Xe([e],"raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A\
 disk is more than 80 % full.",Y(e=>ho(e)>.8&&ho(e)<=.9)],["TidemarkLittleRoomForSnapshot","warning","A node will soon h\
ave no room to receive a snapshot.",Y(e=>e("disk_free_bytes")<1.25*e("store_table_bytes")+e("disk_reserve_bytes"))],["Ti\
demarkCertificateExpires","warning","The certificate of a node expires within 14 days.",Y(e=>e("tls_expiry_timestamp_sec\
onds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or read the key\
s for tokens.",Y(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning","Anybody \
who reaches a node can read and delete everything.",Y(e=>e("insecure")===1)],["TidemarkCallsRefused","warning","A node r\
efuses calls because too much is in flight.",ct(e=>Pe(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClocksApart",
"warning","The clock of a member is more than 500 ms off.",rs(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(e.clock_error??
"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",Y(e=>e("raft_c\
lock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs one snapshot afte\
r the other.",e=>ct(t=>Pe(t,"raft_snapshots_installed_total")>2.5)(e,0).concat(Y(t=>t("raft_installs_since_caught_up")>1)(
e))],["TidemarkJobBehind","warning","A job of the leader keeps failing, or is more than an hour behind.",Qr(e=>e("job_fa\
iling_seconds")>900||e("job_oldest_due_seconds")>e("job_interval_seconds")+3600&&e("job_held")===0)],["TidemarkErasureOv\
erdue","warning","Removed text is not erased from a server's files in time.",Y(e=>e("erasure_pending_seconds")>e("erasur\
e_deadline_seconds"))],["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>oe(e).flatMap(t=>(t.metrics?.
get("store_memory_short")??[]).filter(o=>o.value>.5).map(o=>`${t.name} (${o.labels.flag})`))],["TidemarkArchiveFails","w\
arning","A node cannot use the archive.",Y(e=>e("archive_failing_seconds")>0)],["TidemarkArchiveDamaged","critical","An \
object of the archive is lost or damaged.",ct(e=>Pe(e,"archive_damaged_reads_total")>0)],["TidemarkArchiveGarbageOverdue",
"warning","Removed text is not deleted from the archive in time.",Y((e,{metrics:t})=>ye(t,"archive_garbage_age_seconds").
some(o=>o>e("archive_grace_seconds")+3600))],["TidemarkArchiveIncomplete","critical","The object store lacks objects of \
the archive.",Y(e=>e("archive_missing_objects")>0)],["TidemarkArchiveComparisonOverdue","warning","The archive was not c\
ompared with its index in time.",Y(e=>e("archive_comparison_age_seconds")>e("archive_comparison_interval_seconds")+21600)],
["TidemarkArchiveUnclaimed","warning","A restored or recovered cluster only reads the archive.",Y(e=>e("archive_unclaime\
d")>0)],["TidemarkSettingsDiffer","critical","A setting that must be equal differs among the nodes.",is(e=>e.setting_differences?.
filter(t=>parseFloat(t.unchanged_for??"")>900).map(t=>t.flag))],["TidemarkCredentialExpires","warning","A key, token, ce\
rtificate or revocation list expires soon.",e=>oe(e).flatMap(t=>t.metrics?.get("credentials_expiring")??[]).filter(t=>t.
value>0&&t.labels.kind!=="node-certificate").map(t=>t.labels.kind)],["TidemarkStandbyBehind","warning","A standby is mor\
e than a minute behind.",rs(e=>parseFloat(e.standby_lag??"")>60||e.standby&&!e.reachable)],["TidemarkBackupOverdue","war\
ning","A schedule has not stored its backup in time.",is(e=>e.backup_schedules?.filter(t=>Qe(t,e)).map(({name:t})=>t))],
["TidemarkBackupTooOld","warning","No node has delivered a backup for 26 hours.",(e,t)=>t>26*3600&&!Yr(e)?["cluster"]:[]]],
ti=3600,oi=[["TidemarkHookStopped","critical","No server works for a hook.",e=>e.status==="stopped"||e.status==="silent"],
["TidemarkHookLags","critical","A hook is more than five minutes behind.",e=>e.lag>300],["TidemarkHookGap","critical","A\
 hook has missed changes, and its backend must catch up by itself.",e=>e.gapAge<ti],["TidemarkHookFails","warning","A ho\
ok cannot deliver its events.",e=>e.status==="failing"],["TidemarkHookRefused","warning","The endpoint of a hook has ref\
used events for good.",e=>e.refused>0]],as=["TidemarkNotScraped","TidemarkNodesDiffer","TidemarkComparisonTooOld","Tidem\
arkServerDown","TidemarkNoGateway","TidemarkGatewayDetached","TidemarkGatewayRefuses","TidemarkBeforeAppendFails","Tidem\
arkArrivalDrops","TidemarkArchiveBacklog","TidemarkSearchIndexFails"],_o=(...e)=>oi.map(([t,o,s,r])=>({name:t,severity:o,
summary:s,about:e.filter(r).map(i=>i.name)})).filter(t=>t.about.length),cs=(e,...t)=>ei.map(([o,s,r,i])=>({name:o,severity:s,
summary:r,about:[...new Set(i(...t))]})).filter(o=>o.about.length).concat(_o(...e)).sort((o,s)=>o.severity.localeCompare(
s.severity));var Me="hooks/",ie=e=>typeof e=="string"?e:"",ls=e=>Number.isSafeInteger(e)?Number(e):0,Ot=e=>Object(e);function ds({attributes:e}){
try{return Ot(JSON.parse(e.state??""))}catch{return{}}}function ni(e,t){let o=ds(e),s=c=>(t-Date.parse(ie(c)))/1e3,r=s(o.
reported_at),i=!(r<=Number(o.lease_seconds)),a=Math.max(0,...Object.values(Ot(o.streams)).map(c=>Number(Ot(c).lag_seconds)||
0));return{name:e.timeline.slice(Me.length),status:o.stopped?"stopped":i?"silent":o.failing?"failing":"active",server:ie(
o.server),endpoint:ie(o.endpoint),prefix:ie(o.prefix),events:Array.isArray(o.events)?o.events.map(ie):[],reportedAt:ie(o.
reported_at),lag:o.stopped||i?a+Math.max(0,r):a,lastError:ie(o.last_error),lastErrorAt:ie(o.last_error_at),blocked:(Array.
isArray(o.blocked)?o.blocked:[]).map(Ot).map(c=>({id:ie(c.id),type:ie(c.type),timeline:ie(c.timeline),held:c.held===!0})),
refused:ls(o.refused),gaps:ls(o.gaps),lastGapAt:ie(o.last_gap_at),gapAge:s(o.last_gap_at)}}var si=e=>!e.timeline.includes(
"/",Me.length)&&"reported_at"in ds(e);async function Lt(e){let t={prefix:Me,page_size:1e3,without_content:!0},{timelines:o,
next_page_token:s}=await _("TimelineService/ListTimelines",t,e),[r,i]=[o.filter(si),!!s];if(!r.length)return{hooks:[],more:i};
let a=performance.now(),{cluster_time:c}=await _("ClusterService/Status",{},e),l=(Date.parse(c??"")||Date.now())-(performance.
now()-a);return{hooks:r.map(m=>ni(m,l)),more:i}}var ri={active:"good",failing:"bad",stopped:"warn",silent:"bad"},us=e=>`${Me}${e.name}/refused`,ii=e=>({title:"Send them\
 again",effect:"The hook's server posts the refused events again, after newer ones of their timelines. Those that the en\
dpoint still refuses are kept.",command:()=>C("hooks","resend",e.name),async run(t){let o={timeline:us(e),without_content:!0},
s={resend:(await _("TimelineService/GetTimeline",o,t)).timeline.last_seq_id};return await _("TimelineService/UpdateTimel\
ine",{timeline:Me+e.name,set:s},t),`The server of ${e.name} is asked to send them.`}});function ai({hook:e}){let[t,o]=A(
!1),[s,r]=[Me+e.name,us(e)],i=v(u=>_("AccessService/Can",{timeline:s},u)).data,a={timeline:r,newest:!0,limit:q,without_content:!t},
c=v(u=>_("TimelineService/Read",a,u),[t],F),l=n("span",{class:"soft",children:"masked"}),m=n(p,{children:[n(Se,{verb:"re\
ad",timeline:r,on:t,set:o}),i&&Fe(i,"recipients")&&n(O,{...ii(e)})]});return n(b,{title:"Refused events",tools:m,children:[
n(T,{of:c,children:({messages:u})=>n(x,{name:"Refused events",rows:u.toReversed(),id:h=>h.seq_id,columns:{Refused:h=>n(S,
{of:h.server_time}),Type:h=>h.type,Answer:h=>t?n("div",{class:"payload",children:h.attributes.answer}):l,Event:h=>t?n("c\
ode",{class:"payload",children:it(h.payload)}):l}})}),e.refused>q&&n("p",{class:"soft",children:["The older ones are in ",
n(z,{id:r}),"."]})]})}function ci({hook:e}){return n(p,{children:[n(b,{title:`The hook ${e.name}`,children:[_o(e).map(t=>n(
k,{tone:t.severity==="critical"?"bad":"warn",children:[t.summary," ",n(ee,{alert:t.name})]})),e.blocked.map(t=>n(k,{tone:"\
warn",children:["The endpoint keeps failing on an event of the type ",t.type,t.timeline&&n(p,{children:[" in ",n(z,{id:t.
timeline})]}),".",t.held?" Only its timeline waits.":" Its whole stream waits."," To give it up, run ",n("code",{children:C(
"hooks","skip",e.name,t.id)}),"."]})),n(Q,{of:{Endpoint:e.endpoint,Events:e.events.join(", "),Timelines:e.prefix?`beginn\
ing with ${e.prefix}`:"all",Server:e.server,"Last report":n(S,{of:e.reportedAt}),Gaps:e.gaps>0&&n(p,{children:[g(e.gaps),
", the last at ",n(S,{of:e.lastGapAt})]})}})]}),e.refused>0&&n(ai,{hook:e})]})}function li({hooks:e}){return n(x,{name:"\
Hooks",rows:e,id:t=>t.name,empty:"No hook that you may see has run.",columns:{Hook:t=>n("a",{href:H("hooks",{name:t.name}),
children:t.name}),State:t=>n(w,{tone:ri[t.status],children:t.status}),Lag:t=>N(t.lag),Refused:t=>t.refused?n(w,{tone:"wa\
rn",children:$(t.refused,"event")}):"none","Last error":t=>t.lastError?n(p,{children:[n("div",{class:"payload",children:t.
lastError}),n("small",{class:"soft",children:n(S,{of:t.lastErrorAt})})]}):"none"}})}function ms({params:{name:e}}){return n(
T,{of:v(Lt,[],F),children:({hooks:t,more:o})=>{let s=e?t.find(r=>r.name===e):t[0];return n(p,{children:[n(b,{title:"All \
hooks",children:[n(li,{hooks:t}),o&&n(k,{tone:"warn",children:["There may be more: see ",n("code",{children:C("hooks","s\
tatus")}),"."]}),n("small",{class:"soft",children:"The lag is the age of the oldest change that the endpoint may lack. T\
he last error stays after a recovery. A hook is silent if no server has reported within its lease."})]}),s&&n(ci,{hook:s},
s.name),e&&!s&&n(k,{tone:"warn",children:["There is no hook ",e," that you may see."]})]})}})}var di=65536,ui=16384;async function ps(e,t){let o=qe(),s=(i,a=e,c=t)=>Promise.all(a.map(l=>_("ClusterService/Audit",{audit_id:o,
...i},c,l.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,l,m]=["",di,0,0];for(;;){
let u=await s({part:{after_key:a,max_records:c}}),h=u[0];if(u.every(f=>f.digest===h.digest&&f.records===h.records&&f.more===
h.more)){if([a,l,m]=[h.last_key,l+Number(h.records),m+Number(h.bytes)],!h.more)break}else if(c>1)c/=2;else{let f=u.map((d,y)=>`${e[y].
name} has ${d.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${$(e.length,"node")} with the same ${$(l,"record")} (${B(m)}) at log index ${g(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
D)||![400,409].includes(c.status)||i>=ui)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var mi={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},fs=e=>e.replace(
/:\d*$/,"");function pi({raft_address:e},t){let o=r=>`${fs(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark/data",client:o(-1),raft:e,http:o(1)}}function fi(e,t,o,s){
let[r,i]=[s.id??"",t.filter(l=>l.reachable).map(l=>l.client_address)],a=new Set([s.client,s.http].map((l="")=>`--host=${fs(
l).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[C("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...o?[C("cert","node",r,...a)]:[],C("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...o?c:[],`--join=${i}`)].join(`
`)}async function hi(e,t,o){for(;;await Ke(F,t)){let s=W(await ce(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
ve(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;o(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${g(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function hs({member:e,members:t}){
let[o,s]=[e.node_id,ue(ae).caller.method!=="anonymous"];return n(O,{final:!0,label:"Replace",title:`Replace ${o}`,fields:mi,
values:pi(e,t),effect:`This removes ${o} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>fi(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await _("ClusterService\
/RemoveMember",{node_id:o},r),`${o} is removed. ${await hi(i,r,c=>a(`${o} is removed. ${c}`))}`}})}var go={Member:e=>n("strong",{children:e.node_id}),Role:e=>e.leader?"leader":ve(e)?"voter":e.standby?"standby":"non-vote\
r",State:e=>e.reachable?e.stalled?n(w,{tone:"bad",children:"stalled"}):e.drained?n(w,{tone:"warn",children:"drained"}):e.
behind_reason||e.transfer?n(w,{tone:"warn",children:"behind"}):n(w,{tone:"good",children:"reachable"}):n(w,{tone:"bad",children:"\
unreachable"}),Applied:e=>e.reachable&&g(e.applied_index),Lag:e=>e.standby_lag?N(e.standby_lag):e.reachable&&g(e.lag),Clock:e=>e.
reachable&&e.clock_error&&`${N(e.clock_offset)} \xB1 ${N(e.clock_error)}`},bo=({of:e})=>n(p,{children:e.members.filter(t=>!t.
reachable).map(t=>{let o=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return n(k,{tone:"warn",children:[
t.last_heard_at?n(p,{children:[t.node_id," was last heard at ",n(S,{of:t.last_heard_at}),", ",N(Math.round(o))," ago."]}):
`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id} reports: ${t.unreachable_reason}\
.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace it only if its disk is lost. ",n(
ee,{alert:"TidemarkMemberUnreachable"})]})})});function _i(e){let[t,o,s]=[Number(e.done_bytes),Number(e.total_bytes),Number(
e.bytes_per_second)];return[o?`${Math.min(100,Math.floor(100*t/o))}%, ${B(t)} of ${B(Math.max(t,o))}`:B(t),s&&`${B(s)}/s`,
s&&t<o&&`about ${N(Math.ceil((o-t)/s))} left`].filter(Boolean).join(", ")}var yo=({of:e})=>n(p,{children:e.members.filter(
t=>t.transfer||t.reachable&&t.behind_reason).map(t=>n(k,{tone:"warn",children:[t.node_id," ",t.transfer?`receives a snap\
shot: ${_i(t.transfer)}`:`does not keep up: ${t.behind_reason}`,"."]}))}),gi=async(e,t)=>`${(await _("ClusterService/Tra\
nsferLeadership",{node_id:e},t)).leader_id} leads now.`;async function bi(e,t){let{members:o}=await _("ClusterService/Re\
moveMember",{node_id:e},t);return`${e} is removed. The members are ${o.map(s=>s.node_id).join(", ")}.`}async function yi(e,t,o){
let{streams:s}=await _("ClusterService/Drain",{node_id:e},o,t.path);return`${e} is drained, and has sent ${$(s,"stream")}\
 to other nodes. You can stop it now.`}function vi({member:e,members:t,node:o}){let s=e.node_id,r=o?"":" This page does \
not reach it.";return n("div",{class:"row",children:[!ve(e)&&!e.standby&&n(O,{label:"Promote",title:`Promote ${s}`,effect:"\
It gets a vote. It must have caught up.",command:()=>C("member","promote",s),run:i=>_("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),ve(e)&&e.reachable&&!e.leader&&!e.drained&&n(O,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>C("leader","transfer",s),run:i=>gi(s,i)}),e.reachable&&!e.drained&&
n(O,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>C("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:o&&(i=>yi(s,o,i))}),e.drained&&n(O,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>C("member","resume",s),effect:"It is ready again, and takes clients."+r,run:o&&(i=>_("\
ClusterService/Drain",{node_id:s,resume:!0},i,o.path).then(()=>`${s} serves again.`))}),e.reachable&&n(O,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>C("snapshot",
"--endpoints",e.client_address),run:o&&(async i=>{let{index:a}=await _("ClusterService/TakeSnapshot",{},i,o.path);return`${s}\
 has a snapshot at log index ${g(a)}.`})}),!e.reachable&&ve(e)&&n(hs,{member:e,members:t}),n(O,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>C("member","remove",s),run:i=>bi(
s,i)})]})}var wi=()=>n(O,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>C(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>_("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function ki({members:e,nodes:t}){
let o=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return n(O,{verb:"audit",title:"Compare all members",command:()=>C(
"audit","--state"),effect:o?`This page does not reach ${o}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:o?void 0:s=>ps(t,s)})}function _s(){let e=te(
"member");return n(T,{of:v(t=>ce(t),[],F),children:t=>{let o=W(t);if(!o){let c=t.map(l=>`${St(l)}: ${l.error.message}`).
join("; ");return n(k,{tone:"bad",children:[Be(t),". ",c,". Trying again."]})}let{members:s}=o,r=c=>t.find(l=>l.status?.
node_id===c.node_id),i=s.filter(ve),a=i.filter(c=>c.reachable&&!c.behind_reason).length-(Math.floor(i.length/2)+1);return n(
p,{children:[n(k,{tone:a>0?"good":a?"bad":"warn",children:a>0?`The cluster survives the loss of ${a} of its ${i.length} \
voters.`:a?"A majority of the voters is not reachable, or does not keep up.":"The next loss of a voter stops all writes."}),
n(b,{title:"Configuration",tools:n(p,{children:[n(wi,{}),n(ki,{members:s,nodes:s.map(r)})]}),children:[n(x,{name:"Member\
s",rows:s,id:c=>c.node_id,columns:{...go,Raft:c=>c.raft_address,...e&&{Actions:c=>n(vi,{member:c,members:s,node:r(c)})}}}),
n(bo,{of:o}),n(yo,{of:o}),!e&&n("p",{class:"soft",children:"Changing members needs the verb member."})]})]})}})}function Ge(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return n("li",{class:t,children:[
n("h3",{children:e.name}),n("strong",{children:e.figure??g(e.has)+(e.of===void 0?"":` of ${g(e.of)}`)}),n("ul",{children:e.
children})]})}function Si({of:e}){let[t,o]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>n("li",{children:i.reader}));return n("ol",{class:"way",children:[n(Ge,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":g(e.log_index),children:n("li",{children:"committed"})}),n(Ge,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>n("li",{children:[r.node_id," ",n(w,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),n(
Ge,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>n("li",{children:a?`${r}, trimm\
ed`:n(ne,{timeline:r,seq:i,children:[r," #",i]})}))}),n(Ge,{name:"Pushed to",has:e.pushed_to.length,figure:o?void 0:"not\
 known",children:[e.pushed_to.map(r=>n("li",{children:[r.user,"#",r.device," ",n("span",{class:"soft",children:["at ",r.
gateway]})]})),n("li",{class:"soft",children:o?"of the sessions that are open":"needs the verb audit"})]}),n(Ge,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),n(Ge,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function Ti({of:{timeline:e,seq_id:t}}){return n(T,{of:v(o=>_("TimelineService/Get",{timeline:e,seq_id:t},
o)),children:({message:o})=>n(p,{children:[n(Ee,{of:o,shown:!0}),n("small",{children:["Digest ",n("code",{children:ke(o.
digest)})]})]})})}function xi({of:{log_index:e,message:t}}){let[o,s]=[Date.parse(t.server_time),n("code",{children:["tid\
emark.log_index=",e]})],r=R.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(o-6e4)).replaceAll("{to}",String(
o+6e4));return n(p,{children:["If it was traced: ",r?n("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function Ai({
timeline:e,seq:t,id:o}){let[[s,r],[i,a]]=[A(!1),A(0)],c=v(l=>_("TimelineService/Explain",{timeline:e,seq_id:t,message_id:o,
max_items:q,without_content:!0},l),[i]);return n(T,{of:c,children:l=>{let m=l.message,u=m.revision&&m.revision.seq_id!==
"0"?m.revision:void 0;return n(p,{children:[n(b,{title:"Its way",tools:n("button",{onClick:()=>a(i+1),children:"Ask agai\
n"}),children:[n(Si,{of:l}),l.truncated&&n(k,{children:["All are counted, but at most ",q," inboxes and readers are name\
d."]}),n("small",{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),
n(b,{title:"The message",tools:n(Se,{verb:"read",timeline:e,on:s,set:r}),children:n(Q,{of:{Timeline:n(z,{id:m.timeline}),
SeqId:m.seq_id,"Message id":m.message_id,Sender:m.sender,Type:m.type,Content:s?n(Ti,{of:m}):n(Ee,{of:m,shown:!1}),"Clien\
t time":m.client_time&&n(S,{of:m.client_time}),"Server time":n(S,{of:m.server_time}),"Last revision":u&&n(p,{children:[n(
ne,{timeline:m.source?.timeline??m.timeline,seq:u.seq_id}),", ",n(S,{of:u.time})]}),Trace:l.log_index!=="0"&&n(xi,{of:l}),
Command:n("code",{children:C("explain",m.timeline,"--seq",m.seq_id)})}})})]})}})}var gs=({params:e})=>n(p,{children:[n(V,
{fields:{timeline:{label:"Timeline",required:!0},seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explai\
n",send:t=>j("message",t)}),e.timeline?n(Ai,{...e},JSON.stringify(e)):n("p",{class:"soft",children:"Name a message to se\
e its way from the log to the devices."})]});var Ni=20;function Ci({of:e}){return e.failure?n(p,{children:[n(w,{tone:"bad",children:"failing"})," for ",N(e.failing_for),
": ",e.failure]}):e.held_reason?n(p,{children:[n(w,{tone:"warn",children:"held"})," ",e.held_reason]}):n(w,{tone:"good",
children:e.backlog==="0"?"idle":"working"})}function Ri(){return n(T,{of:v(t=>_("ClusterService/ListUserErasures",{page_size:Ni},
t),[],5*F),children:({erasures:t,next_page_token:o})=>n(p,{children:[n(x,{name:"Erasures that have not ended",rows:t,id:s=>s.
user,columns:{User:s=>s.user,"Requested by":s=>s.requested_by,Started:s=>n(S,{of:s.erasure?.started_at}),Messages:s=>g(s.
erasure?.messages??0),"Waits for":s=>s.erasure?.outage}}),o&&n("p",{class:"soft",children:[n("code",{children:"tidemark \
erase-user --list"})," shows the others."]})]})})}function bs({of:e}){let t=te("audit"),o=e.jobs??[],s=r=>`${N(Math.max(
1,Math.round((Date.parse(e.cluster_time??"")-Date.parse(r))/1e3)))} ago`;return n(b,{title:"The leader's jobs",children:[
n(x,{name:"Jobs",rows:o,id:r=>r.name,empty:"Not known.",columns:{Job:r=>n("strong",{children:r.name}),Backlog:r=>g(r.backlog)+
(r.backlog_is_lower_bound?"+":""),"Oldest due":r=>N(r.oldest_due_age),"Last success":r=>r.last_success_at?s(r.last_success_at):
"\u2013",Failures:r=>g(r.failures),State:r=>n(Ci,{of:r})}}),e.jobs_unknown_reason&&n(k,{tone:"warn",children:[e.node_id,
": ",e.jobs_unknown_reason,"."]}),t&&o.some(r=>r.name==="user-erasure"&&r.backlog!=="0")&&n(Ri,{})]})}var $i=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",Et,"archive_(failing|garbage_age|grace)\
_seconds","archive_damaged_reads_total","credentials_expiring","job_(oldest_due_seconds|interval_seconds|failing_seconds\
|held)","raft_installs_since_caught_up","archive_(missing_objects|unclaimed|comparison_(age|interval)_seconds)","raft_sn\
apshot_blocked","store_table_bytes"].join("|")})$`);async function Pi(e,t=[]){let o=await ce(e,$i),s=performance.now();return[
...t.filter(r=>r.millis>s-et),{millis:s,nodes:o}]}var Ei=(e,t)=>e.length?Ye(e.map(o=>Pe(o,t)/o.seconds)):NaN,Mi=({nodes:e})=>Math.
max(...(W(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),Oi=[["Appends a second",e=>Ei(e,"rpc_messages_a\
ppended_total"),we],["Commit, p99",e=>Xe(e,"raft_commit_seconds"),N],["Fsync, p99",e=>Xe(e,"raft_log_append_seconds"),N],
["Largest lag, entries",(e,t)=>Mi(t),we]];function Li(e){let[t,[o,s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.
map(([,c])=>c).filter(Number.isFinite)),i=Math.max(o-t,10*F),a=e.points.map(([c,l],m)=>{let u=e.points[m-1],h=u&&Number.
isFinite(u[1])&&c-u[0]<5*F,f=`${100-100*(o-c)/i} ${100-100*l/(r||1)}`;return Number.isFinite(l)?`${h?"L":"M"}${f}h0`:""});
return n("figure",{class:"tile",children:[n("figcaption",{children:e.name}),n("strong",{children:e.format(s)}),n("svg",{
viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:n("path",{d:a.join("")})}),n("small",{class:"\
soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${N(Math.ceil((o-t+1)/1e3))}`:"nothing measured yet"})]})}function Ii({
history:e}){let t=e.map(({nodes:o},s)=>o.flatMap((r,i)=>Tt(e.slice(Math.max(0,s-1),s+1),i)));return n("div",{class:"tile\
s",children:Oi.map(([o,s,r])=>n(Li,{name:o,format:r,points:e.map((i,a)=>[i.millis,s(t[a],i)])}))})}function qi({alerts:e,
backups:t,hooksError:o}){return n(b,{title:"Alerts that would fire",tools:n("a",{href:H("runbook"),children:"All runbook\
s"}),children:[n("div",{"aria-live":"polite",children:n(x,{name:"Alerts",rows:e,id:s=>s.name,empty:"None.",columns:{Severity:s=>n(
w,{tone:s.severity==="critical"?"bad":"warn",children:s.severity}),Alert:s=>n(p,{children:[n("strong",{children:s.name}),
n("br",{}),s.summary]}),About:s=>s.name==="TidemarkBackupTooOld"?n(p,{children:["Restore point: ",t]}):s.about.join(", "),
Runbook:s=>n(ee,{alert:s.name})}})}),o&&n("p",{class:"soft",children:["The alerts of hooks may be missing or old: ",o.message,
"."]}),n("small",{class:"soft",children:["Only Prometheus can judge ",as.join(", "),"."]})]})}function Bi({status:e,error:t}){
return e?[e.not_serving_reason.startsWith("this node is a standby")?"":e.not_serving_reason,e.sparing_reason,e.retention_held_reason,
...e.warnings,e.upgrade_held_reason&&`the upgrade is not complete: ${e.upgrade_held_reason}`,t?`its metrics are missing,\
 so most alerts cannot fire for it: ${t.message}`:""].filter(Boolean):[t.message]}var vo=(e,t)=>n(p,{children:[e,n("br",
{}),n("small",{class:"soft",children:t})]});function Di({nodes:e}){let t=W(e),o=s=>r=>{let i=e.find(({status:a})=>a?.node_id===
r.node_id);return i&&s(i.status,i)};return n(b,{title:"Members",children:[n(x,{name:"Members",rows:t?.members??[],id:s=>s.
node_id,empty:"Not known.",columns:{...go,Log:o(s=>vo(`${g(s.first_log_index)} to ${g(s.last_log_index)}`,s.snapshot_index===
"0"?"no snapshot":`snapshot at ${g(s.snapshot_index)}`)),Data:o((s,{metrics:r})=>vo(B(s.disk_used_bytes),`${B(s.disk_free_bytes)}\
 of ${B(Ze(r,"disk_size_bytes"))} free`)),Certificate:o((s,{metrics:r})=>{if(!r)return"not known";let i=Ze(r,"tls_expiry\
_timestamp_seconds")-Date.now()/1e3;return Number.isNaN(i)?"none":i<0?"expired":`${N(i)} left`}),Version:s=>s.reachable&&
vo(s.version,o(r=>n("span",{title:r.started_at,children:["up ",N(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.
started_at??""))/1e3))]}))(s))}}),t&&n(p,{children:[n(bo,{of:t}),n(yo,{of:t})]}),e.flatMap(s=>Bi(s).map(r=>n(k,{tone:"wa\
rn",children:[s.name,": ",r]})))]})}function ys(){let e=te("audit"),t=v(async s=>e?ao(s):{},[],et).data,o=v(Lt,[],5*F);return n(
T,{of:v(Pi,[],F),children:s=>{let{nodes:r}=s.at(-1),i=co(r,t),[a,c]=[W(r),cs(o.data?.hooks??[],s,lo(i,r))],l=n(uo,{of:i,
nodes:r});return n(p,{children:[n(k,{tone:a?.leader_id?c.length?"warn":"good":"bad",children:[a?a.leader_id?`${a.leader_id}\
 leads, in term ${a.term}.`:"The cluster has no leader.":Be(r)+".",c.length>0&&` ${$(c.length,"alert")} would fire.`]}),
n(qi,{alerts:c,backups:l,hooksError:o.error}),a&&n(p,{children:[n(Bn,{of:a}),n(Dn,{of:a})]}),n(Ii,{history:s}),a&&a.members.
length>R.nodes.length&&n("p",{class:"soft",children:["Charts, disks and certificates are those of ",r.map(m=>m.name).join(
", ")," only, and only a leader measures commits. ",n("code",{children:"tidemark console"})," shows all nodes."]}),n(Di,
{nodes:r}),a&&n(bs,{of:a}),n(Ct,{of:a}),a&&n(b,{title:"Cluster",children:n(Q,{of:{Id:n("code",{children:a.cluster_id}),Epoch:a.
epoch,"Commit index":g(a.commit_index),Clock:n(S,{of:a.cluster_time}),"Restore point":l}})})]})}})}var ws="20",lt=(e="0")=>e==="0"?"":e;function So(e){let t=[e.max_age&&`older than ${N(e.max_age)}`,e.max_messages!=="0"&&
`beyond the newest ${g(e.max_messages)}`,e.max_bytes!=="0"&&`beyond ${B(e.max_bytes)}`,e.acked_by_all&&"delivered to all\
 readers",e.acked_by.length&&`delivered to ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what\
 is ${t}.`:"Trims nothing.",e.keep_at_least!=="0"&&`Keeps at least ${g(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes c\
ursors that are idle for ${N(e.cursor_max_idle)}.`,e.compact_revisions_after&&`Compacts revisions after ${N(e.compact_revisions_after)}\
.`,e.archive_after&&`Archives what is older than ${N(e.archive_after)}, but for the newest ${g(lt(e.keep_hot)||ws)}.`].filter(
Boolean).join(" ")}async function To(e,t){let o=await _("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It w\
ould trim ${o.truncated?"at least ":""}${$(o.messages_trimmed,"message")} in ${g(o.timelines_trimmed)} of ${$(o.timelines_seen,
"timeline")}.`}var ks={hours:{label:"Trim what is older than, in hours",hint:"720, or 30d"},messages:{label:"and beyond \
the newest so many messages"},keep:{label:"Always keep so many"},archive:{label:"Archive what is older than, in hours",hint:"\
720, or 30d"},hot:{label:"but for the newest so many messages",hint:ws}},vs={prefix:{label:"Prefix",hint:"conv/",required:!0},
...ks},ji=e=>({hours:nt(e.max_age),messages:lt(e.max_messages),keep:lt(e.keep_at_least),archive:nt(e.archive_after),hot:lt(
e.keep_hot)}),wo=(e,t)=>({...t,prefix:t?.prefix??e.prefix,max_age:e.hours?ot(e.hours):void 0,max_messages:e.messages||void 0,
keep_at_least:e.keep||void 0,archive_after:e.archive?ot(e.archive):void 0,keep_hot:e.hot||void 0});function ko(e,t,...o){
let s=Object.entries({"max-age":De(e.hours??""),"max-messages":e.messages,"keep-at-least":e.keep,"archive-after":De(e.archive??
""),"keep-hot":e.hot,"max-bytes":lt(t?.max_bytes),"cursor-max-idle":nt(t?.cursor_max_idle),"compact-revisions-after":nt(
t?.compact_revisions_after)}).map(([i,a])=>!!a&&`--${i}=${a}`),r=t?.acked_by.map(i=>`--acked-by=${i}`)??[];return C("pol\
icy","set",t?.prefix??(e.prefix||"PREFIX"),...s,t?.acked_by_all&&"--acked-by-all",...r,...o)}async function Ss(e,t){let{
max_age:o,max_messages:s,max_bytes:r,cursor_max_idle:i,compact_revisions_after:a,archive_after:c}=e;if(![o,s,r,i,a,c].some(
m=>parseFloat(m??""))&&!e.acked_by_all&&!e.acked_by?.length)throw new Error("give an age or a number of messages");return await _(
"TimelineService/SetPolicy",{policy:e},t),"The policy is set."}var Ts="A retry of an archived message may be recognised \
only by its client time.",Fi=n(p,{children:[n(O,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:vs,
command:e=>ko(e,void 0,"--dry-run"),run:async(e,t)=>To(wo(t),e)}),n(O,{verb:"policy",title:"Set a policy",fields:vs,command:e=>ko(
e),effect:`It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.
        ${Ts}`,run:async(e,t)=>{let{policies:o}=await _("TimelineService/ListPolicies",{},e);if(!t.archive&&o.some(s=>s.
prefix===t.prefix&&s.archive_after))throw new Error("the present policy archives, and this one would end that: use Edit \
in its row");return Ss(wo(t),e)}})]}),Ui=({of:e})=>n(O,{label:"Edit",title:`Edit the policy of ${e.prefix||"all timeline\
s"}`,fields:ks,values:ji(e),command:t=>ko(t,e),effect:`Conditions without a field here stay. What the policy trims is go\
ne for good. ${Ts}`,run:async(t,o)=>Ss(wo(o,e),t)}),Hi=({prefix:e})=>n(O,{label:"Remove",title:`Remove the policy of ${e||
"all timelines"}`,effect:"A policy with a shorter prefix then applies, and may trim more. What is archived stays there.",
command:()=>C("policy","remove",e),run:t=>_("TimelineService/SetPolicy",{policy:{prefix:e}},t).then(()=>"It is removed.")}),
xs=()=>n(b,{title:"Retention",tools:Fi,children:[n("p",{class:"soft",children:"The policy with the longest prefix holds,\
 alone. You see those that you may set."}),n(T,{of:v(e=>_("TimelineService/ListPolicies",{},e)),children:({policies:e})=>n(
x,{name:"Policies",rows:e,id:t=>t.prefix,columns:{Prefix:({prefix:t})=>n("a",{href:H("timelines",{prefix:t}),children:t||
"all timelines"}),Conditions:So,Actions:t=>n("div",{class:"row",children:[n(Ui,{of:t}),n(Hi,{prefix:t.prefix})]})}})})]});var xo=e=>e.server_time?$e(e.server_time):0n,Ao=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,As=(e,t)=>Number(
xo(t)-xo(e))||wt(Ao(t),Ao(e)),Gi=(e,t)=>t.score-e.score||As(e,t);function Wi(e){let t=new Uint8Array([...new Uint8Array(
16),...ge(Ao(e))]),o=new DataView(t.buffer);return o.setFloat64(0,e.score),o.setBigInt64(8,xo(e)),be(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function Ns(e,t,o){if(e.length===1)return e[0];let s=e.flatMap(u=>u.hits).sort(
t?Gi:As),r=s.slice(0,o),i=s.length>o||e.some(u=>u.next_page_token),a=e.some(u=>u.rebuilding),[c,l]=[e.map(u=>u.total),e.
map(u=>u.indexed_prefix)],m=e.flatMap(u=>u.indexed_since??[]);return{hits:r,rebuilding:a,next_page_token:i&&r.length?Wi(
r.at(-1)):"",total:c.includes(void 0)?void 0:String(c.reduce((u,h)=>u+BigInt(h),0n)),lag:a?void 0:`${Math.max(...e.map(u=>parseFloat(
u.lag??"0")))}s`,indexed_prefix:l.includes("")?"":l.join(" or "),indexed_since:m.sort((u,h)=>Number($e(h)-$e(u)))[0]}}var[Rs,Cs]=[R.search_urls??[],20],zi=({found:e,shown:t})=>n(p,{children:[n(k,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${$(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${N(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`,e.indexed_since&&n(p,{children:[
" It has only messages since ",n(S,{of:e.indexed_since}),"."]})]}),n(x,{name:"Hits",rows:e.hits,empty:"Nothing that you \
may read matches.",columns:{Timeline:o=>n(z,{id:o.timeline}),SeqId:o=>o.seq_id!=="0"&&n(ne,{timeline:o.timeline,seq:o.seq_id}),
Time:o=>n(S,{of:o.server_time}),Sender:o=>o.sender,Text:o=>t||o.seq_id==="0"?n("span",{class:"payload",children:o.snippet.
map(({text:s,match:r})=>r?n("mark",{children:s}):s)}):n("span",{class:"soft",children:"masked"})}})]});function Vi({params:e}){
let[t,o]=A(!1),{token:s,buttons:r}=G(e),{query:i,prefix:a,sender:c,type:l,timelines:m,best:u}=e,h={query:i,prefix:a,sender:c,
type:l,timelines:!!m,page_size:Cs,page_token:s,order:u?"SEARCH_ORDER_SCORE":"SEARCH_ORDER_NEWEST"},f=v(async I=>{let P=async L=>JSON.
parse(await _e(L.replace(/\/$/,"")+"/tidemark.v1.SearchService/Search",h,I));return Ns(await Promise.all(Rs.map(P)),!!u,
Cs)},[h]),d=(I,P)=>n(X,{on:!!e[I],set:L=>j("search",{...e,[I]:L?"1":""}),children:P}),y=n(p,{children:[d("best","Best fi\
rst"),d("timelines","Find timelines"),n(X,{on:t,set:o,children:"Show payloads"})]});return n(b,{title:"Hits",tools:y,children:[
n(T,{of:f,children:I=>n(zi,{found:I,shown:t})}),r(f.data?.next_page_token)]})}function $s({params:e}){return Rs.length?n(
p,{children:[n(V,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{label:"Prefix"},sender:{label:"Sende\
r"},type:{label:"Type"}},values:e,button:"Search",send:t=>j("search",{...e,...t})}),Object.keys(e).length>0&&n(Vi,{params:e})]}):
n(k,{children:["No search server is known. Start one, and give its address with ",n("code",{children:"--search-url"}),"."]})}var Ki=1e3;async function Ji({id:e,from:t,before:o},s){if(o)return{before_seq_id:o};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,l="00:00",m="Z"]=r;return{from_time:new Date(`${c}T${l}${m.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await _("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function Yi(e,t,o,s){
let r=await Ji(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:q,max_bytes:262144,without_content:!o};return _("TimelineService/Read",{...i,...r},s)}function Zi({params:e,
page:t,head:o,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(o.first_seq_id),l=i>
0n&&i<BigInt(o.last_seq_id);return n(p,{children:[n("div",{class:"row",children:[n("button",{disabled:!e.from&&!e.before,
onClick:()=>j("timeline",{id:a}),children:"Newest"}),n("button",{disabled:!l,onClick:()=>j("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),n("button",{disabled:!c,onClick:()=>j("timeline",{id:a,before:String(r)}),children:"Older"}),
n("button",{disabled:!c,onClick:()=>j("timeline",{id:a,from:o.first_seq_id}),children:"Oldest"})]}),n(x,{name:"Messages",
rows:t.messages.toReversed(),id:m=>m.seq_id,columns:{SeqId:m=>n(ne,{timeline:o.timeline,seq:m.seq_id}),Time:m=>n(S,{of:m.
server_time}),Sender:m=>m.sender,Type:m=>m.type,Content:m=>n(Ee,{of:m,shown:s})}}),!c&&BigInt(o.first_seq_id)>1n&&n(k,{children:[
"Everything before #",o.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. To a participant, what precedes its join is gone too. There are no other gaps in a timeline."]})]})}function Xi({
timeline:e}){let[t,o]=A(),{token:s,buttons:r}=G(t),i=v(a=>_("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:q,
page_token:s},a),[t,s]);return n(b,{title:"Cursors",children:[n(V,{fields:{n:{label:"Who has read up to SeqId"}},button:"\
Ask",send:a=>o(a.n||void 0)}),n(T,{of:i,children:({cursors:a})=>n(x,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:c=>c.
reader,Delivered:c=>g(c.delivered_seq_id),Read:c=>g(c.read_seq_id),Updated:c=>n(S,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}
function Qi({timeline:e}){let{token:t,buttons:o}=G(),s=v(r=>_("TimelineService/ListRecipients",{timeline:e,page_size:q,page_token:t},
r),[t]);return n(b,{title:"Recipients",children:[n(T,{of:s,children:r=>n(p,{children:[n("p",{children:[$(r.count,"recipi\
ent"),", in version ",r.version," of the set."]}),n("div",{class:"row",children:r.inboxes.map(i=>n(z,{id:i}))})]})}),o(s.
data?.next_page_token)]})}function ea({timeline:e}){let[t,o]=A(!1),s=v(async r=>{let{policies:i}=await _("TimelineServic\
e/ListPolicies",{},r),a=i.findLast(({prefix:c})=>e.startsWith(c)&&(c||e[0]!=="_"));return{policy:a,effect:a&&t?await To(
{...a,prefix:e},r):""}},[t]);return n(b,{title:"Retention",children:n(T,{of:s,children:({policy:r,effect:i})=>r?n(p,{children:[
n(Q,{of:{"Policy of":r.prefix||"all timelines",Conditions:So(r)}}),i?n(k,{children:["Of the timelines whose ids begin wi\
th ",e,": ",i]}):n("div",{children:n("button",{onClick:()=>o(!0),children:"What would it trim?"})})]}):n("p",{children:"\
No policy that you may see applies."})})})}var ta=e=>!/^(inbox\/|_)/.test(e),Ps=(e,t="")=>/^[1-9]\d*$/.test(t)&&`${e} ${N(
t)}`,Es=e=>[e.first_seq_id,e.last_seq_id,e.count].join();function Ms({params:e}){let{id:t="",from:o,before:s}=e,[[r,i],[
a,c]]=[A(!1),A(!1)],l=v(async(f,d)=>{let y=(await _("TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,
I=d&&Es(d.head)===Es(y);return{head:y,page:I?d.page:await Yi(e,y,r,f)}},[o,s,r],a&&!o&&!s?Ki:0),m=l.data?.head;return n(
p,{children:[n(b,{title:"Messages",tools:n(p,{children:[n(X,{on:a&&!o&&!s,set:f=>(c(f),j("timeline",{id:t})),children:"L\
ive"}),n(Se,{verb:"read",timeline:t,on:r,set:i})]}),children:[n(V,{fields:{from:{label:"From SeqId, time or message id",
hint:"2026-12-24 18:00"}},values:{from:o},button:"Go",send:f=>j("timeline",{id:t,...f})}),n(T,{of:l,children:f=>n(Zi,{params:e,
shown:r,...f})})]}),ta(t)&&n(Xn,{timeline:t}),n("div",{class:"columns",children:[m&&n(b,{title:"Head",children:n(Q,{of:{
Holds:`${$(m.count,"message")}, ${B(m.bytes)}`,SeqIds:`${g(m.first_seq_id)} to ${g(m.last_seq_id)}`,Created:n(S,{of:m.created_at}),
Timer:Ps("new messages disappear after",m.attributes["tidemark.timer"]),Lifetime:Ps("all messages are deleted after",m.attributes["\
tidemark.lifetime"]),Digest:r&&n("code",{children:ke(m.digest)}),Attributes:Rt(m.attributes)&&n("span",{class:"payload",
children:Rt(m.attributes)})}})}),n(ea,{timeline:t}),n(Xi,{timeline:t}),n(Qi,{timeline:t})]})]})}var Os=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function Ls(e,t,o){try{return await _("TimelineService/ListTimelines",{...e,
without_content:!0},o)}catch(s){let r=s instanceof D&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function oa({prefix:e}){let t=v(o=>Ls({prefix:e,count_only:!0},!0,o));return n(T,{of:t,children:o=>n(
"span",{role:"status",children:$(o.count,"timeline")})})}function Is({params:{prefix:e,by:t="id"}}){let[[o,s],[r,i]]=[A(),
A(0)],{token:a,buttons:c}=G(e,t),l={prefix:e,order:Os.get(t),page_size:q,page_token:a},m=v(f=>Ls(l,t!=="id",f),[l,r]),u=o&&
o.prefix===e?n(oa,{prefix:e},e):n("button",{onClick:()=>s({prefix:e}),children:"Count them"}),h=f=>f===t?i(r+1):j("timel\
ines",{prefix:e,by:f});return n(p,{children:[n(V,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>j("timelines",f)}),n(b,{title:e?`Beginning with ${e}`:"All that you may see",tools:u,children:[n("div",{class:"\
row",children:[n("span",{class:"soft",children:"Sort by"}),[...Os.keys()].map(f=>n(X,{on:f===t,set:()=>h(f),children:f}))]}),
n("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),n(T,{of:m,children:({timelines:f})=>n(x,{name:"Timelines",rows:f,columns:{Timeline:d=>n(z,{id:d.timeline}),
Messages:d=>g(d.count),Size:d=>B(d.bytes),"Last SeqId":d=>g(d.last_seq_id),"Last entry":d=>n(S,{of:d.last_server_time})}})}),
c(m.data?.next_page_token)]})]})}function No(e){me.set(e),location.reload()}function qs({problem:e}){let[t,o]=A(e??(me.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?No(r):o("that is no key or token");return n("main",{class:"narrow",children:[
n("h1",{children:"Tidemark"}),n(b,{title:"Sign in",children:[t&&n(k,{tone:"bad",children:["Not signed in: ",t,"."]}),n(V,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),R.oidc_issuer&&
n("button",{onClick:()=>_n().catch(r=>o(r.message)),children:["Sign in at ",new URL(R.oidc_issuer).host]}),n("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var Bs=new Map([["overview",["Overview",ys]],["members",["Members",_s]],["timelines",["Timelines",Is]],["timeline",["Tim\
eline",Ms,"timelines"]],["conversations",["Conversations",Qn]],["message",["Message",gs]],["search",["Search",$s]],["dev\
ices",["Devices",os]],["hooks",["Hooks",ms]],["changes",["Changes",es]],["policies",["Policies",xs]],["archive",["Archiv\
e",qn]],["access",["Keys and grants",On]],["trail",["Audit trail",Gn]],["backups",["Backups",zn]],["runbook",["Runbooks",
kn,"overview"]]]);function na({caller:e}){let{page:t,params:o}=an(),[s,r]=A(),[i,a,c=t]=Bs.get(t)??["No such page",()=>null],
l=t==="timeline"?`${i} ${o.id??""}`:i,m=he(null);return re(()=>{document.title=`${l} \xB7 Tidemark`,m.current.focus()},[
l]),n(ae.Provider,{value:{caller:e,ask:r},children:[n("div",{class:"shell",children:[n("header",{children:[n("button",{class:"\
skip",onClick:()=>m.current.focus(),children:"Skip to the content"}),n("div",{class:"brand",children:[n("img",{src:"icon\
.svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),n("nav",{"aria-label":"Pages",children:[...Bs].map(([u,[h,,f]])=>!f&&
n("a",{href:H(u),"aria-current":u===c?"page":void 0,children:h}))}),n("div",{class:"caller row",children:[n("span",{class:"\
soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),me.get()&&n("button",{onClick:()=>No(
""),children:"Sign out"})]})]}),n("main",{children:[n("h1",{ref:m,tabIndex:-1,children:l}),n(Sn,{quiet:c==="overview"||c===
"members"}),n(a,{params:o},l)]})]}),s&&n(cn,{action:s,closed:()=>r(void 0)})]})}function sa({problem:e}){let[t,o]=A(!!e);
re(()=>addEventListener("refused",()=>o(!0)),[]);let s=v(r=>_("AccessService/WhoAmI",{},r));return t?n(qs,{problem:e}):s.
data?n(na,{caller:s.data}):n("main",{class:"narrow",children:[n("h1",{children:"Tidemark"}),n(T,{of:s,children:()=>null})]})}
var ra=await gn().then(()=>{},e=>e.message);Go(n(sa,{problem:ra}),document.getElementById("app"));
